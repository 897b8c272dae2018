/**
 * The connection settings (`Access`) of a runbook. A runbook is the guided procedure that separates two clusters, the sides
 * a and b, which have merged by accident. The user advances it by running `lanekeeper unmix next` again and again, and each
 * run asks the agents for their state. So the command's options are kept in the runbook's saved state (`Journal`):
 *
 *     { gossip: ["10.1.0.4:8301"], keyFile: "gossip.key" }     --from 10.1.0.4:8301 --key-file gossip.key
 *
 * The settings hold addresses and the paths of key and token files, but never a secret itself. `journal.case` describes the
 * merge, and lists the members with their sides.
 *
 * This file formats the settings, suggests missing ones, and adds the API's address to commands that the user runs on the
 * hosts. It contacts nothing.
 */
import { formatAddress, isLoopback, parseHostPort } from "../../../base/address.ts";
import { t } from "../../../base/message.ts";
import { raftProductOf } from "../../../base/products.ts";
import { quoteIfNeeded } from "../../../base/shell.ts";
import { coveringRanges, missingRanges } from "../../../observe/client/connection/ranges.ts";
import { addressesOfOwner } from "../../../observe/client/connection/secretOwners.ts";
import { looksLikeTunnel, splitMember } from "../../../observe/client/connection/tunnels.ts";
import { parseApiUrl } from "../../../protocol/products/apiUrl.ts";
import type { SideKey } from "../../../diagnose/census/sides.ts";
import { isServer } from "../../../diagnose/evidence/member.ts";
import { NO_POD } from "../../../diagnose/evidence/pods.ts";
import type { SecretOwner } from "../../../view/requests/poolProtocol.ts";
import { commandBlocks } from "../../../view/separation/runbookPage.ts";
import { lineText } from "../../firewall/plainText.ts";
import { addressesOf, hasSharedRaft, isShortCure, type CaseMember, type RunbookCase } from "../state/case.ts";
import { agentsToRead, federatedToRead } from "./listChecks.ts";
import { downMembers, type Access, type Journal } from "../state/journal.ts";

/**
 * The command line option of each field. The less obvious ones:
 * - `via`: an SSH host or SOCKS proxy through which all connections go, such as `ssh://bastion`.
 * - `cidr`: the IP ranges in which Lanekeeper may contact further members.
 * - `kube`: the installations of the product in Kubernetes.
 * - `assign`: the side that an API address belongs to, as `ADDRESS=a` or `ADDRESS=b`.
 * - `tokenFileB`, `authFileB`: the credentials for side b.
 */
export const ACCESS_OPTIONS: Readonly<Record<keyof Access, string>> = {
  via: "--via",
  gossip: "--from",
  cidr: "--cidr",
  keyFile: "--key-file",
  label: "--label",
  http: "--http",
  rpc: "--rpc",
  kube: "--kube",
  kubeContext: "--kube-context",
  tokenFile: "--token-file",
  tokenFileB: "--token-file-b",
  authFile: "--auth-file",
  authFileB: "--auth-file-b",
  caFile: "--ca-file",
  clientCertFile: "--client-cert-file",
  clientKeyFile: "--client-key-file",
  tlsServerName: "--tls-server-name",
  assign: "--assign",
};

const FIELDS = Object.keys(ACCESS_OPTIONS) as (keyof Access)[];

/** The settings as command line options, quoted for a shell and always in the same order. */
export function accessArguments(access: Access): string {
  return FIELDS.flatMap((field) => {
    const values = field === "cidr" ? access.cidr?.join(",") : access[field];
    return [values ?? []].flat().map((value) => `${ACCESS_OPTIONS[field]} ${quoteIfNeeded(value)}`);
  }).join(" ");
}

export function hasAddress({ gossip = [], http = [], rpc = [], kube = [] }: Access): boolean {
  return gossip.length + http.length + rpc.length + kube.length > 0;
}

/** The saved settings. A journal of release 0.1.0 has `readBy` instead: the options as typed, without the gossip address. */
export function rememberedAccess({ access, readBy }: Journal): Access {
  if (access !== undefined) return access;
  const options = `${readBy?.gossip ?? ""} ${readBy?.api ?? ""}`;
  const pairs = [...options.matchAll(/(--[a-z-]+) (?!--)(?:'([^']*)'|(\S+))/g)];
  return Object.fromEntries(
    pairs.flatMap(([, option, quoted, plain = ""]) => {
      const field = FIELDS.find((each) => ACCESS_OPTIONS[each] === option);
      if (field === undefined || field === "gossip" || field === "cidr" || field === "kube") return [];
      const value = quoted ?? plain;
      return [[field, field === "http" || field === "rpc" ? [value] : value]];
    }),
  );
}

/**
 * The addresses in `access` that look like port forwards which the user has set up, as with `ssh -L`. `ownIps` are this
 * machine's addresses.
 */
export function tunnelsOf(
  { case: { members } }: Journal,
  access: Access,
  ownIps: readonly string[],
): string[] {
  const { via, gossip = [], http = [], rpc = [] } = access;
  if (via !== undefined) return [];
  return [
    ...gossip.filter((text) => looksLikeTunnel(placeOf(text, members[0]?.port), members, ownIps)),
    ...[...http, ...rpc].filter((text) => looksLikeTunnel({ host: placeOf(text).host }, members, ownIps)),
  ];
}

/**
 * The settings without loopback addresses. For when the user changes the SSH host or proxy (`via`): 127.0.0.1 then means
 * another machine.
 */
export function withoutLoopback({ gossip = [], http = [], rpc = [], assign = [], ...rest }: Access): Access {
  const isRemote = (text: string): boolean => !isLoopback(placeOf(text.replace(/=[ab]$/, "")).host);
  const kept = Object.entries({ gossip, http, rpc, assign })
    .map(([field, all]) => [field, all.filter(isRemote)] as const)
    .filter(([, all]) => all.length > 0);
  return { ...rest, ...Object.fromEntries(kept) };
}

/** Whether the URL's host is the IP address of a member of side b. */
export function isOnSideB({ case: { members } }: Journal, url: string): boolean {
  return members.some(({ side, ip }) => side === "b" && ip !== "" && ip === placeOf(url).host);
}

/** A side's name and addresses, which say where that side's token may be sent. The caller adds the token as `login`. */
export function ownerOfSide({ names, members }: RunbookCase, side: SideKey): SecretOwner {
  const own = members.filter((member) => member.side === side);
  const everywhere = own.flatMap((member) => addressesOf(member).map(({ ip }) => ({ ...member, ip })));
  return { name: names[side], ...addressesOfOwner(everywhere), login: {}, ifMissing: "" };
}

function placeOf(text: string, usualPort = 1): { readonly host: string; readonly port: number } {
  const place = text.includes("://") ? parseApiUrl(text) : parseHostPort(splitMember(text).place, usualPort);
  return place.ok ? place.value : { host: "", port: 0 };
}

/**
 * Suggests the settings to change so that every agent can be read, even with firewall rules between the sides; empty if
 * none are needed. `usualApi` is an API address that the user works with elsewhere. A suggested address isn't contacted
 * until the user has given it as an option.
 */
export function suggestAccess(journal: Journal, access: Access, usualApi?: string): Access {
  const agents = agentsToRead(journal).filter(({ ip }) => ip !== "");
  if (access.kube !== undefined) return otherInstallations(agents, access.kube);

  const { cidr = [] } = access;
  const gossip = withoutGone(journal, access.gossip);
  const http = withoutGone(journal, access.http);
  const rpc = withoutGone(journal, access.rpc);
  const ips = [...agents, ...federatedToRead(journal)].map(({ ip }) => ip).filter((ip) => ip !== "");
  const isReadByApi = http.length + rpc.length >= agents.length;
  // Once a firewall separates the sides, a member can reach only its own side. So each side needs a gossip address.
  const seeds = gossip.length > 1 ? gossip : union(gossip, oneMemberPerSide(agents, gossip));
  const ranges = cidr.length === 0 ? coveringRanges(ips) : [...cidr, ...missingRanges(ips, cidr)];
  const knownUrl = access.http?.[0] ?? usualApi;
  const apis = needsRaft(journal)
    ? serverApis(journal, knownUrl).filter((url) => !mayHaveOtherCa(journal, knownUrl, url))
    : [];
  return {
    ...(isReadByApi || seeds.length === gossip.length ? {} : { gossip: seeds }),
    ...(isReadByApi || ranges.length === cidr.length ? {} : { cidr: ranges }),
    ...(http.length >= apis.length ? {} : { http: union(http, apis) }),
  };
}

/** Leaves out the addresses of members that were recorded as stopped, and those that a member has moved away from. */
function withoutGone(journal: Journal, addresses: readonly string[] = []): string[] {
  const down = downMembers(journal);
  const isAt = (member: CaseMember, host: string): boolean =>
    addressesOf(member).some(({ ip }) => ip === host);
  // A further address of the other IP family is in use beside the first.
  const runsAt = ({ id, ip }: CaseMember, host: string): boolean =>
    !down.has(id) && (ip === host || ip.includes(":") !== host.includes(":"));

  return addresses.filter((text) => {
    const { host } = placeOf(text);
    const there = journal.case.members.filter((member) => isAt(member, host));
    return there.length === 0 || there.some((member) => runsAt(member, host));
  });
}

/**
 * Whether `url` may need another CA file than the user's, and so shouldn't be suggested. If prod and stage list each
 * other's servers but have kept separate Rafts (`hasForeignPeers`), different CAs may be what kept them apart. A CA file
 * that works for prod (`knownUrl`) then says nothing about stage.
 */
function mayHaveOtherCa({ case: runbookCase }: Journal, knownUrl: string | undefined, url: string): boolean {
  if (runbookCase.hasForeignPeers !== true || !url.startsWith("https:")) return false;

  const sideAt = (text = "") =>
    runbookCase.members.find(({ ip }) => ip !== "" && ip === placeOf(text).host)?.side;
  return sideAt(url) !== sideAt(knownUrl);
}

/**
 * If `--kube` names one Kubernetes installation but the members run in several, suggests all of them. The given one stays
 * first, because `--token-file` belongs to the first.
 */
function otherInstallations(agents: readonly CaseMember[], [first, ...others]: readonly string[]): Access {
  const releases = agents.map(({ release = "" }) => release).filter((each) => !["", NO_POD].includes(each));
  const withToken = releases.filter((each) => each === first);
  const kube = union(withToken, releases);
  return others.length === 0 && kube.length > 1 ? { kube } : {};
}

/** The likely URL of each server's HTTP API, since gossip doesn't advertise it. */
export function serverApis(journal: Journal, knownUrl = ""): string[] {
  const servers = agentsToRead(journal).filter((member) => isServer(member) && member.ip !== "");
  // Guess https if the user gave a CA file, or a server's gossip tag says that it uses TLS. That tag is about RPC, not
  // HTTP, but a wrong guess of https at least sends no token in the clear.
  const usesTls = journal.access?.caFile !== undefined || servers.some(({ agent }) => agent.usesTls);
  const { scheme, port } = likelyApi(journal, knownUrl, usesTls);
  return servers.map(({ ip }) => `${scheme}://${formatAddress({ ip, port })}`);
}

/**
 * Guesses the scheme and port of the agents' HTTP API. The scheme comes from `knownUrl`, or else from `usesTls`. The port
 * comes from `knownUrl` only if its host is a member, and otherwise is the product's default.
 */
function likelyApi({ case: { members, poolKind } }: Journal, knownUrl = "", usesTls = false) {
  const parsed = parseApiUrl(knownUrl);
  const known = parsed.ok ? parsed.value : undefined;
  const scheme = (known?.url.startsWith("https:") ?? usesTls) ? "https" : "http";
  const usualPort = raftProductOf(poolKind).api.ports[scheme];
  const port = known !== undefined && members.some(({ ip }) => ip === known.host) ? known.port : usualPort;
  return { scheme, port, isDefault: scheme === "http" && port === usualPort };
}

/** A line that calls the product's command line, by itself or through one of our scripts. */
const CALLS_API = /(?:^|[ (])(?:consul|nomad) [a-z]|(?:^|until )sh (?:force-leave|cure\.sh (?!reset))/;

/**
 * If the API uses TLS and `lines` call it, a note on the certificates and token that each host needs. There is no note if
 * the runbook works with the script `cure.sh` (`isShortCure`), because that script gives the same advice itself.
 */
export function hostAccessNotes(journal: Journal, lines: readonly string[]): string[] {
  const usesTls = likelyApi(journal, journal.access?.http?.[0]).scheme === "https";
  if (!usesTls || isShortCure(journal.case) || !lines.some((line) => CALLS_API.test(line))) return [];

  const { variablePrefix, tokenVariable } = raftProductOf(journal.case.poolKind).api;
  return [
    t`Each host needs its own side's ${variablePrefix}_CACERT and any client certificate. With ACLs, export that side's management token as ${tokenVariable}.`,
  ];
}

/**
 * If the API uses TLS or a non-default port, exports its address at the top of each block that calls it. The user's
 * certificate files are left out: they are on another machine, and may be the other side's.
 */
export function withApiSettings(journal: Journal, lines: readonly string[]): readonly string[] {
  const { http = [], tlsServerName } = journal.access ?? {};
  const { scheme, port, isDefault } = likelyApi(journal, http[0]);
  if (isDefault || journal.isApiUnreached === true) return lines;

  const { addressVariable, variablePrefix } = raftProductOf(journal.case.poolKind).api;
  const settings = Object.entries({
    [addressVariable]: `${scheme}://127.0.0.1:${port}`,
    [`${variablePrefix}_TLS_SERVER_NAME`]: tlsServerName,
  }).flatMap(([name, value]) =>
    value === undefined ? [] : [`${name}=${quoteIfNeeded(lineText(value, Infinity))}`],
  );

  // Stays English (isn't translated), because it is a shell command. It exports nothing on a host where the address variable
  // is already set, or, if only one side uses TLS, where the default address works.
  const unlessPlain = isTlsOnOneSide(journal.case) ? " consul catalog datacenters >/dev/null 2>&1 ||" : "";
  return commandBlocks(lines).flatMap((block) => [
    ...(block.hosts === "" ? [] : [`# ${block.hosts}`]),
    ...(block.lines.some((line) => CALLS_API.test(line))
      ? [`[ -n "\${${addressVariable}:-}" ] ||${unlessPlain} export ${settings.join(" ")}`]
      : []),
    ...block.lines,
  ]);
}

/** Only Consul's tags show that. */
function isTlsOnOneSide({ members }: RunbookCase): boolean {
  const servers = members.filter((member) => isServer(member) && member.side !== "apart");
  return new Set(servers.filter(({ agent }) => agent.usesTls).map(({ side }) => side)).size === 1;
}

/** Whether the runbook must read the servers' Raft configurations, which takes their HTTP APIs. */
function needsRaft({ case: runbookCase }: Journal): boolean {
  return runbookCase.kind === "raft" || runbookCase.kind === "lan-wan" || hasSharedRaft(runbookCase);
}

/** A gossip address on each side: one of `known` if possible, else that of a member that was alive. */
function oneMemberPerSide(agents: readonly CaseMember[], known: readonly string[]): string[] {
  return (["a", "b"] as const).flatMap((key) => {
    const side = agents.filter((agent) => agent.side === key);
    const agent =
      side.find((each) => known.includes(formatAddress(each))) ??
      side.find(({ state }) => state === "alive") ??
      side[0];
    return agent === undefined ? [] : [formatAddress(agent)];
  });
}

function union(first: readonly string[], second: readonly string[]): string[] {
  return [...new Set([...first, ...second])];
}
