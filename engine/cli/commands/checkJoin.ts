/**
 * `lanekeeper check-join FROM TO`: checks whether a join would merge two clusters, without joining. Exit
 * codes: 0 one cluster already, or an intended join; 1 unknown; 2 wrong use; 3 two clusters.
 */
import { Option, type Command } from "commander";
import { formatAddress, parseHostPort } from "../../base/address.ts";
import { hideSecrets } from "../../base/hideSecrets.ts";
import { jsonText } from "../../base/json.ts";
import { withoutLogin } from "../../protocol/products/apiUrl.ts";
import { joinMessages, msg, t, textOf } from "../../base/message.ts";
import { fail, ok, type Result } from "../../base/result.ts";
import { escapeControlChars } from "../../base/controlChars.ts";
import { NOMAD, SERF } from "../../base/products.ts";
import { checkJoin, unreadSide, type JoinAnswer, type JoinSide } from "../../diagnose/examine/joinCheck.ts";
import { withoutCredentials } from "../../io/network/access/logins.ts";
import type { PoolAccess } from "../../io/network/access/clusterAccess.ts";
import { readJoinSide, type JoinAccess } from "../input/joinSide.ts";
import { oneCluster, withoutFallbacks } from "../../service/watch/namedClusters.ts";
import {
  clustersFileOption,
  keyFileOption,
  labelOption,
  planeOption,
  ringOption,
  viaOption,
} from "../options.ts";
import { streams } from "../../io/log.ts";
import { exitWith } from "../terminal.ts";

interface CheckJoinOptions extends Omit<PoolAccess, "cidr"> {
  readonly clustersFile?: string;
  readonly toKeyFile?: string;
  readonly toLabel?: string;
  readonly toTokenFile?: string;
  readonly format: "text" | "json";
}

const EXIT_CODES: Readonly<Record<JoinAnswer["verdict"], number>> = {
  oneCluster: 0,
  meant: 0,
  unknown: 1,
  twoClusters: 3,
};

export function addCommand(program: Command): void {
  program
    .command("check-join")
    .argument(
      "<from>",
      "the agent that would join: HOST:PORT of its gossip port, the URL of its HTTP API, or a named cluster",
    )
    .argument("<to>", "the address that it would join, in the same forms; rpc://HOST:PORT asks a Serf agent")
    .description("find out whether a join would merge two clusters, without joining anything")
    .addOption(viaOption())
    .addOption(keyFileOption())
    .option("--to-key-file <file>", "the same for TO, if it uses other keys")
    .addOption(labelOption())
    .option("--to-label <label>", "the same for TO, if it has another one")
    .option(
      "--token-file <file>",
      "file with the ACL token for FROM's HTTP API (default: as `consul` reads it)",
    )
    .option("--to-token-file <file>", "file with the ACL token for TO's HTTP API; FROM's is never sent there")
    .option(
      "--ca-file <file>",
      "CA certificate for https addresses, PEM (default: CONSUL_CACERT or NOMAD_CACERT)",
    )
    .addOption(planeOption("which pools would be joined; wan for `consul join -wan`"))
    .addOption(ringOption())
    .addOption(clustersFileOption())
    .addOption(new Option("--format <format>", "output format").choices(["text", "json"]).default("text"))
    .action(async (from: string, to: string, options: CheckJoinOptions) => {
      process.exitCode = await runCheckJoin(from, to, options);
    });
}

export async function runCheckJoin(
  fromWord: string,
  toWord: string,
  options: CheckJoinOptions,
): Promise<number> {
  const { keyFile, label, tokenFile, toKeyFile, toLabel, toTokenFile, mcpPools } = options;
  const joining = await sideOf(fromWord, joinAccess(options, { keyFile, label, tokenFile }));
  if (!joining.ok) return exitWith(2, joining.error);
  const { place: from, access } = joining.value;

  // A name has keys and files of its own. An address gets those of the agent that would join, except for its token.
  const typedForTo = { keyFile: toKeyFile, label: toLabel, tokenFile: toTokenFile };
  const joined = await sideOf(toWord, joinAccess(options, typedForTo));
  if (!joined.ok) return exitWith(2, joined.error);
  const { place: to } = joined.value;
  const { named: _named, tokenFile: _token, authFile: _auth, ...shared } = access;
  const toAccess = joined.value.access.named ? joined.value.access : { ...shared, ...joined.value.access };

  const [own, other] = await Promise.all([
    readJoinSide(from, { ...access, ...(mcpPools && { mcpPools }) }, process.env),
    readJoinSide(
      withPort(to, from),
      toAccess,
      withoutCredentials(process.env),
      msg`The option for the token of ${withoutLogin(to)} is --to-token-file.`,
    ),
  ]);
  const misuse = [own, other].find((side) => !side.ok && side.error.isMisuse);
  if (misuse?.ok === false) return exitWith(2, joinMessages([misuse.error.message, misuse.error.advice]));

  let answer;
  if (!own.ok) answer = unreadSide(from, own.error);
  else if (!other.ok) answer = unreadSide(to, other.error);
  else answer = checkJoin(own.value, other.value);

  const sides = [own, other].flatMap((side) => (side.ok ? [side.value] : []));
  streams().stdout.write(
    `${options.format === "json" ? jsonText(answerJson(answer, sides)) : answerText(answer)}\n`,
  );
  return EXIT_CODES[answer.verdict];
}

/** A name stands for its first address alone, because the answer is about one agent. */
async function sideOf(
  word: string,
  typed: JoinAccess,
): Promise<Result<{ place: string; access: JoinAccess }, string>> {
  const cluster = await oneCluster([word], typed);
  if (!cluster.ok) return cluster;

  const [place] = cluster.value.addresses;
  return place === undefined
    ? fail(t`${word} is read through kubectl. Give the address of one of its agents`)
    : ok({ place, access: { ...withoutFallbacks(cluster.value.options), cidr: [] } });
}

/** Adds the port that `consul join` and its relatives assume: the gossip port of the joining agent. */
export function withPort(to: string, from: string): string {
  const [, scheme, place = from] = /^(\w+):\/\/([^/]+)/.exec(from) ?? [];
  const own = parseHostPort(place, UNKNOWN_PORT);
  const port = own.ok ? own.value.port : UNKNOWN_PORT;
  const usual = scheme === undefined ? port : (GOSSIP_PORTS.get(port) ?? UNKNOWN_PORT);
  if (usual === UNKNOWN_PORT || to.includes("://")) return to;
  const target = parseHostPort(to, usual);
  return target.ok ? formatAddress({ ip: target.value.host, port: target.value.port }) : to;
}

/** A port that no agent uses. */
const UNKNOWN_PORT = 1;
/** Gossip ports by API port, for Nomad's HTTP API and Serf's RPC. Consul's depends on the plane. */
const GOSSIP_PORTS: ReadonlyMap<number, number> = new Map([
  [NOMAD.api.ports.http, NOMAD.gossipPort],
  [SERF.rpcPort, SERF.gossipPort],
]);

function joinAccess(
  { caFile, plane, ring, via, clustersFile }: CheckJoinOptions,
  own: Readonly<Record<"keyFile" | "label" | "tokenFile", string | undefined>>,
): JoinAccess {
  const given = Object.fromEntries(
    Object.entries({ ...own, caFile, ring, via, clustersFile }).filter(([, value]) => value !== undefined),
  );
  return { ...given, plane, cidr: [] };
}

export function answerText({ sentence, advice }: JoinAnswer): string {
  const lines = advice === "" ? [sentence] : [sentence, advice];
  return lines.map((line) => escapeControlChars(hideSecrets(textOf(line)))).join("\n");
}

/** The published shape; `version` grows when it changes. */
export function answerJson(answer: JoinAnswer, sides: readonly JoinSide[]): unknown {
  return {
    version: 1,
    ...answer,
    sides: sides.map(({ place, list, leader, isEncrypted }) => ({
      place,
      members: list.members.map(({ name, ip, port, state }) => ({ name, ip, port, state })),
      leader: leader ?? null,
      encrypted: isEncrypted ?? null,
    })),
  };
}
