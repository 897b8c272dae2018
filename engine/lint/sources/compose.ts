/** Reads Compose files: each service that runs an agent, with its names on the project's networks. */
import { folderOf, resolvePath } from "../fileNames.ts";
import type { AgentAddress, Mount } from "../model/agent.ts";
import type { Assignment, ConfigDocument } from "../model/assignments.ts";
import { launchOf, type Launch, type NameRecord } from "../model/facts.ts";
import { canonicalHost } from "../model/host.ts";
import type { SourceText, Location } from "../model/source.ts";
import {
  entryOf,
  itemsOf,
  nodeAt,
  objectOf,
  stringOf,
  type ConfigNode,
  type ObjectNode,
} from "../parse/tree.ts";
import { wordAssignment } from "./commandLine.ts";
import { containerCommands, bridgedPort, publishedPort, startedBy, variablesOf } from "./containers.ts";
import { readExtraHosts } from "./hostNames.ts";

/** All services of a Compose file that run an agent. */
export function readCompose(source: SourceText, document: ConfigDocument): Launch[] {
  const services = objectOf(entryOf(document.root, "services")?.value);
  const project = projectOf(source.path);
  return (services?.entries ?? []).flatMap(({ keys, value }) => {
    const name = keys[0];
    const service = objectOf(value);
    if (name === undefined || service === undefined) return [];
    return readService(source, document, service, project, {
      host: name.text,
      at: document.locate(name.span),
    });
  });
}

/** The names that `extra_hosts` gives to machines outside. */
export function readComposeHosts(source: SourceText, document: ConfigDocument): NameRecord[] {
  const services = objectOf(entryOf(document.root, "services")?.value);
  return (services?.entries ?? []).flatMap(({ value }) =>
    readExtraHosts(document, entryOf(value, "extra_hosts")?.value, projectOf(source.path)),
  );
}

/** The scope in which a project's host names are valid. The Compose file's folder identifies the project. */
function projectOf(path: string): string {
  return `compose:${folderOf(path)}`;
}

function readService(
  source: SourceText,
  document: ConfigDocument,
  service: ObjectNode,
  project: string,
  name: { host: string; at: Location },
): Launch[] {
  const started = startedBy({
    image: stringOf(entryOf(service, "image")?.value) ?? "",
    commands: containerCommands(source, document, service, ["entrypoint", "command"]),
    variables: variablesOf(source, document, entryOf(service, "environment")?.value),
    home: name.at,
  });
  if (started === undefined) return [];

  const { line, embedded } = started;
  const mounts = mountsOf(source, document, service);
  const isBridged = !["network_mode", "networks"].some((key) => entryOf(service, key) !== undefined);
  const ports = isBridged ? itemsOf(entryOf(service, "ports")?.value) : [];

  return [
    {
      ...launchOf(source.path, [line], line.at),
      embedded: [
        ...embedded,
        ...ports.flatMap((port) => bridgedPort(stringOf(port), document.locate(port.span))),
        ...publishedPorts(document, service),
        ...openEnds(document, service),
      ],
      configDirs: line.product === "consul" ? ["/consul/config"] : [],
      mounts,
      names: namesOf(document, service, name, project),
      nameScope: project,
      host: project,
    },
  ];
}

function publishedPorts(document: ConfigDocument, service: ObjectNode): Assignment[] {
  if (entryOf(service, "network_mode") !== undefined) return [];
  return itemsOf(entryOf(service, "ports")?.value).map((port) =>
    publishedPort(inShortSyntax(port), document.locate(port.span)),
  );
}

function inShortSyntax(port: ConfigNode): string {
  if (port.kind !== "object") return "value" in port ? String(port.value) : "";
  const [published, target, protocol = "tcp"] = ["published", "target", "protocol"]
    .map((key) => nodeAt(port, key))
    .map((node) => node && inShortSyntax(node));
  return `${published ?? target ?? ""}:${target ?? ""}/${protocol}`;
}

/** A synthetic setting: the service may have several containers, or peers that this file doesn't show. */
export const MAY_HAVE_MORE = "may have more containers";

function openEnds(document: ConfigDocument, service: ObjectNode): Assignment[] {
  const isOpen =
    [["scale"], ["deploy", "replicas"], ["deploy", "mode"], ["network_mode"]].some((keys) =>
      nodeAt(service, ...keys),
    ) ||
    entryOf(document.root, "include") !== undefined ||
    networksOf(document, service).length > 0;
  const at = document.locate(service.span);
  return isOpen ? [wordAssignment(MAY_HAVE_MORE, "true", at, at, "services", "flag")] : [];
}

function namesOf(
  document: ConfigDocument,
  service: ObjectNode,
  name: { host: string; at: Location },
  scope: string,
): AgentAddress[] {
  const found: { text: string; at: Location }[] = [{ text: name.host, at: name.at }];
  const add = (node: ConfigNode | undefined): void => {
    const text = stringOf(node);
    if (text !== undefined && node !== undefined) found.push({ text, at: document.locate(node.span) });
  };

  add(entryOf(service, "hostname")?.value);
  add(entryOf(service, "container_name")?.value);
  for (const { value } of objectOf(entryOf(service, "networks")?.value)?.entries ?? []) {
    add(entryOf(value, "ipv4_address")?.value);
    add(entryOf(value, "ipv6_address")?.value);
    itemsOf(entryOf(value, "aliases")?.value).forEach(add);
  }

  const networks = networksOf(document, service);
  return found.map(({ text, at }) => ({ ...canonicalHost(text), plane: "both", scope, networks, at }));
}

/** The service's networks that other projects can share: external ones, and those with an explicit name. */
function networksOf({ root }: ConfigDocument, service: ObjectNode): string[] {
  const given = entryOf(service, "networks")?.value;
  const keys = objectOf(given)?.entries.map(({ keys }) => keys[0]?.text) ?? itemsOf(given).map(stringOf);
  return (keys.length > 0 ? keys : ["default"]).flatMap((key = "") => {
    const network = nodeAt(root, "networks", key);
    const external = nodeAt(network, "external");
    const name = stringOf(nodeAt(network, "name") ?? nodeAt(external, "name"));
    return name ?? (external?.kind === "boolean" && external.value ? key : []);
  });
}

/** A service's `volumes` (`./a.json:/consul/config/a.json:ro` or `{ type, source, target }`) and `configs`. */
function mountsOf(source: SourceText, document: ConfigDocument, service: ObjectNode): Mount[] {
  const folder = folderOf(source.path);
  const volumes = itemsOf(entryOf(service, "volumes")?.value).flatMap((node) =>
    mountOf(folder, pathsOf(node), document.locate(node.span)),
  );
  const configs = itemsOf(entryOf(service, "configs")?.value).flatMap((node) => {
    const name = stringOf(node) ?? stringOf(entryOf(node, "source")?.value) ?? "";
    const file = stringOf(nodeAt(document.root, "configs", name, "file"));
    const to = stringOf(entryOf(node, "target")?.value) ?? `/${name}`;
    const from = file === undefined || /^[./~$]/.test(file) ? file : `./${file}`;
    return mountOf(folder, [from, to], document.locate(node.span));
  });
  return [...volumes, ...configs];
}

/** What the container sees at `to`: a volume, or a path relative to the Compose file's folder. */
export function mountOf(folder: string, [from, to]: readonly (string | undefined)[], at: Location): Mount[] {
  if (from === undefined || to === undefined) return [];
  const isVolume = !/^[./~$]/.test(from);
  const relative = from.replace(/^\$(?:PWD|\{PWD\}|\(pwd\))(?=\/|$)/, ".");
  const path = relative.startsWith(".") ? resolvePath(folder, relative) : from;
  return [{ from: path, isVolume, to: to.replace(/\/+$/, ""), at }];
}

function pathsOf(node: ConfigNode): [from: string | undefined, to: string | undefined] {
  const text = stringOf(node);
  if (text === undefined)
    return [stringOf(entryOf(node, "source")?.value), stringOf(entryOf(node, "target")?.value)];
  const [from, to] = text.split(":");
  return [from, to];
}
