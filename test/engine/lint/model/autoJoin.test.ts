import { expect, it } from "vitest";
import {
  looksLikeAutoJoin,
  readAutoJoin,
  dependsOnHost,
  isIncomparable,
  isScoped,
  missingSelectors,
} from "../../../../engine/lint/model/autoJoin.ts";

it("two strings that find the same machines have one selector, whatever their order and credentials", () => {
  const one = readAutoJoin("provider=aws tag_key=role tag_value=consul access_key_id=a secret_access_key=b");
  const other = readAutoJoin('tag_value="consul" secret_access_key=c tag_key=role provider=aws');
  expect(one.selector).toBe("provider=aws tag_key=role tag_value=consul");
  expect(other.selector).toBe(one.selector);
});

it("keeps blanks, commas and escaped quotes of quoted values", () => {
  const { values } = readAutoJoin('provider=k8s label_selector="app=consul, dc=\\"a b\\"" namespace=x');
  expect(values.get("label_selector")).toBe('app=consul, dc="a b"');
  expect(values.get("namespace")).toBe("x");
});

it("reads the plus signs of Consul 0.9 as blanks", () => {
  expect(readAutoJoin("provider=gce+tag_value=consul").values.get("tag_value")).toBe("consul");
});

it("notes what is given twice, and what a template hides", () => {
  const twice = readAutoJoin("provider=aws provider=gce tag_value=${tag}");
  expect(twice.repeated).toEqual(["provider"]);
  expect(twice.hasPlaceholder).toBe(true);
});

it("an address is no auto-join string", () => {
  expect(["10.0.0.1", "provider.example.net"].some(looksLikeAutoJoin)).toBe(false);
  expect(looksLikeAutoJoin("tag_value=a provider=gce")).toBe(true);
});

it.each([
  ["provider=aws tag_key=a tag_value=b", []],
  ["provider=aws tag_key=a", ["tag_value"]],
  ["provider=aws service=ecs ecs_cluster=c", []],
  ["provider=aws ecs_cluster=c", ["tag_key", "tag_value"]],
  ["provider=azure resource_group=g vm_scale_set=s", []],
  ["provider=azure resource_group=g", ["vm_scale_set"]],
  ["provider=gce label_key=a label_value=b", []],
  ["provider=gce project_name=p", ["tag_value"]],
  ['provider=k8s label_selector="app=consul,dc=a"', []],
  ["provider=k8s namespace=consul", ["label_selector"]],
  ["provider=digitalocean region=ams3 api_token=x", ["tag_name"]],
  ["provider=vsphere tag_name=t", ["category_name"]],
  ["provider=mdns service=consul domain=local", []],
  ["provider=packet project=p", []],
  ["provider=hcp", []],
])("%s lacks %j", (text, missing) => expect(missingSelectors(readAutoJoin(text))).toEqual(missing));

it.each([
  ["provider=aws tag_key=a tag_value=b", false],
  ["provider=aws region=eu-west-1 tag_key=a tag_value=b", true],
  ["provider=gce project_name=p tag_value=b", true],
  ["provider=azure subscription_id=s tag_name=a tag_value=b", true],
])("%s stays in one place: %s", (text, scoped) => expect(isScoped(readAutoJoin(text))).toBe(scoped));

it.each([
  ["provider=aws tag_key=a tag_value=b", true],
  ["provider=aws region=eu-west-1 tag_key=a tag_value=b", false],
  ["provider=k8s label_selector=app=consul", true],
  ["provider=gce tag_value=b", false],
])("%s means other machines elsewhere: %s", (text, depends) => {
  expect(dependsOnHost(readAutoJoin(text))).toBe(depends);
});

it.each([
  ["provider=aws tag_key=a tag_value=b", false],
  ["provider=aws tag_key=a tag_value=${b}", true],
  ["provider=aws tag_key=TAG_KEY tag_value=b", true],
  ["provider=hcp", true],
])("%s cannot be compared: %s", (text, incomparable) => {
  expect(isIncomparable(readAutoJoin(text))).toBe(incomparable);
});
