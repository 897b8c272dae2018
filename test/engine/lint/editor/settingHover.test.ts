import { expect, it } from "vitest";
import { createSession } from "../../../../engine/lint/session.ts";
import type { SettingHover } from "../../../../engine/lint/editor/lintProtocol.ts";
import { settingHover } from "../../../../engine/lint/editor/settingHover.ts";
import { SourceText } from "../../../../engine/lint/model/source.ts";
import { FleetSession } from "../../../../engine/lint/session.ts";

const KEY = "gX7ehz4nf12ukbkOUXj4gkwNCaUAjUVgYQ/9sBwVKRw=";
const FILES: Readonly<Record<string, string>> = {
  "hosts/a/etc/consul.d/10-base.hcl": `datacenter = "dc1"\nlog_level = "warn"\nretry_join = ["10.1.0.1"]\nencrypt = "${KEY}"\n`,
  "hosts/a/etc/consul.d/20-server.hcl":
    'server = true\nlog_level = "info"\nretry_join = ["10.1.0.2", "10.1.0.3"]\n',
  "hosts/b/etc/consul.d/agent.hcl": `datacenter = "dc1"\nserver = false\nretry_join = ["10.1.0.1"]\nencrypt = "${KEY}"\n`,
};

/** The hover over the first place of a word in a file. */
function hoverOver(
  path: string,
  word: string,
  more: Readonly<Record<string, string>> = {},
): SettingHover | undefined {
  const session = new FleetSession({ rules: [] });
  const sources = new Map(
    Object.entries({ ...FILES, ...more }).map(([name, text]) => [name, new SourceText(name, text)]),
  );
  for (const source of sources.values()) session.open(source.path, source.text);
  session.update();
  return settingHover(session.fleet, path, (FILES[path] ?? "").indexOf(word), (name) => sources.get(name));
}

it("explains a gossip setting", () => {
  expect(hoverOver("hosts/b/etc/consul.d/agent.hcl", "retry_join")?.lines[0]).toMatch(/^Addresses to join/);
});

it("tells which of two files wins", () => {
  const hover = hoverOver("hosts/a/etc/consul.d/10-base.hcl", "log_level");
  expect(hover?.title).toBe("log_level");
  expect(hover?.lines.at(-1)).toBe(
    'The agent uses "info". Set in hosts/a/etc/consul.d/10-base.hcl, hosts/a/etc/consul.d/20-server.hcl. hosts/a/etc/consul.d/20-server.hcl is read last and wins.',
  );
});

it("tells that lists of several files are joined", () => {
  const hover = hoverOver("hosts/a/etc/consul.d/20-server.hcl", "10.1.0.3");
  expect(hover?.lines[1]).toMatch(
    /^3 entries in total, from .*10-base.hcl, .*20-server.hcl. The agent combines the lists of all files\.$/,
  );
});

it("shows a gossip key as its fingerprint and the files that share it", () => {
  const hover = hoverOver("hosts/a/etc/consul.d/10-base.hcl", KEY);
  expect(hover?.lines[1]).toMatch(
    /^Gossip key with the fingerprint [0-9a-f:]{11}\. Also in hosts\/b\/etc\/consul\.d\/agent\.hcl\.$/,
  );
  expect(JSON.stringify(hover)).not.toContain(KEY.slice(0, 8));
});

it("gives a malformed key no fingerprint, and describes the cluster only at its name", () => {
  const text = 'datacenter = "fra"\nserver = true\nencrypt = "my-secret-key"\nlog_level = "info"\n';
  const { fleet, sourceOf } = createSession([["consul.hcl", text]], { rules: [] });
  const linesAt = (word: string) => settingHover(fleet, "consul.hcl", text.indexOf(word), sourceOf)?.lines;

  expect(linesAt("datacenter")?.at(-1)).toBe('The files describe datacenter "fra" with 1 server.');
  expect(linesAt("encrypt")).toEqual([expect.stringMatching(/^The gossip key/)]);
  expect(linesAt("log_level")?.at(-1)).toBe("Its values are trace, debug, info, warn, err, error.");
});

it("gives a rare setting's type, and what replaced it", () => {
  const text = 'data_dir = "/d"\nacl_ttl = "30s"\n';
  const { fleet, sourceOf } = createSession([["consul.hcl", text]], { rules: [] });
  expect(settingHover(fleet, "consul.hcl", text.indexOf("acl_ttl"), sourceOf)?.lines).toEqual([
    'Takes a duration, such as "30s".',
    "Newer versions have acl.token_ttl in its place.",
  ]);
});

it("says nothing where no setting stands", () => {
  expect(hoverOver("hosts/a/etc/consul.d/10-base.hcl", "nothing of the kind")).toBeUndefined();
});

it("tells whose address a join list names", () => {
  const other = 'datacenter = "dc2"\nbind_addr = "10.1.0.3"\n';
  const hover = hoverOver("hosts/a/etc/consul.d/20-server.hcl", "10.1.0.3", { "hosts/c/consul.hcl": other });
  expect(hover?.lines[0]).toBe('10.1.0.3: an agent of another datacenter, "dc2", in hosts/c/consul.hcl:1.');
  expect(hover?.location).toMatchObject({ line: 3 });
  const unknown = hoverOver("hosts/a/etc/consul.d/20-server.hcl", "10.1.0.2");
  expect(unknown?.lines[0]).toBe("10.1.0.2: no file describes an agent at this address.");
});

it("calls a setting of a chart by the name that it has there", () => {
  const text = "global:\n  datacenter: a\nclient:\n  join: [10.1.0.1]\n";
  const { fleet, sourceOf } = createSession([["values.yaml", text]], { rules: [] });
  expect(settingHover(fleet, "values.yaml", text.indexOf("join"), sourceOf)?.title).toBe("join");
});
