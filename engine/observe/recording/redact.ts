/**
 * Redacts a recording: members, addresses, datacenters and tags get pseudonyms that are stable throughout.
 * Times, states, incarnations, round trips and coordinates are kept. Keys are never in a view, so never in a
 * recording.
 */
import { parseIp } from "../../base/address.ts";
import { unreachable } from "../../base/assert.ts";
import { mapArguments, type Message } from "../../base/message.ts";
import type { CensusView } from "../../view/pool/census.ts";
import { textColumns, type MemberColumns } from "../../view/pool/columns.ts";
import type { ViewDelta } from "../../view/pool/delta.ts";
import type { PoolEvent } from "../../view/pool/event.ts";
import type { ServerSummary } from "../../view/pool/raft.ts";
import type { Subject } from "../../view/kinds/subject.ts";
import type { MergeSide, PoolInfo, PoolView, ReportedRaft } from "../../view/pool/poolView.ts";
import { Pseudonyms } from "./pseudonyms.ts";
import { MAIN_POOL, mapMessages, type RecordedUpdate } from "./updateSink.ts";

type Lists = Partial<Omit<ViewDelta, "rows" | "strings" | "tagSets" | "coordinates">>;

/** Words in a pool's name that reveal nothing. */
const PLAIN_WORDS = new Set(["", "lan", "wan", "LAN", "WAN", "api", "rpc", "http:", "https:", "pool"]);

export class Redactor {
  private readonly names: Pseudonyms;
  /** How many strings the view of each pool has so far. */
  private readonly texts = new Map<number, number>();

  /**
   * `salt` must be random, have at least 16 bytes and be stored nowhere; otherwise somebody could try all
   * addresses.
   */
  constructor(salt: Uint8Array) {
    this.names = new Pseudonyms(salt);
  }

  /** Redacts an update. Sentences come last, when the names in the rows are known, and only their arguments change. */
  entry(entry: RecordedUpdate, pool = MAIN_POOL): RecordedUpdate {
    return mapMessages(this.data(entry, pool), (message) => this.message(message));
  }

  message(message: Message): Message {
    return mapArguments(message, (arg) => redactArgument(arg, this.names));
  }

  private data(entry: RecordedUpdate, pool: number): RecordedUpdate {
    switch (entry.kind) {
      case "view":
        return { kind: "view", view: this.view(entry.view, pool) };
      case "delta":
        return { kind: "delta", delta: this.delta(entry.delta, pool) };
      case "events":
        return { kind: "events", events: entry.events.map((event) => this.event(event)) };
      default:
        return unreachable(entry);
    }
  }

  private view(view: PoolView, pool: number): PoolView {
    this.texts.delete(pool);
    const { columns, count, strings } = view;
    return { ...view, strings: this.strings(strings, columns, count, pool), ...this.lists(view) };
  }

  private delta(delta: ViewDelta, pool: number): ViewDelta {
    const { rows, strings } = delta;
    return {
      ...delta,
      strings: this.strings(strings, rows.columns, rows.ids.length, pool),
      ...this.lists(delta),
    };
  }

  /** Hides every text that a row has in a column, whatever it looks like. */
  private strings(strings: readonly string[], columns: MemberColumns, rows: number, pool: number): string[] {
    const named = new Set<number>();
    for (const column of textColumns(columns)) {
      for (let row = 0; row < rows; row += 1) named.add(column[row] ?? 0);
    }
    const first = this.texts.get(pool) ?? 0;
    this.texts.set(pool, first + strings.length);
    return strings.map((text, index) =>
      named.has(first + index) ? this.names.of(text) : this.names.ofTag(text),
    );
  }

  private lists({ info, reporters, edges, findings, census, raft, servers, kube }: Lists): Lists {
    return {
      ...(info === undefined ? {} : { info: this.info(info) }),
      ...(reporters === undefined
        ? {}
        : { reporters: reporters.map((each) => ({ ...each, address: this.names.ofAddress(each.address) })) }),
      ...(raft === undefined ? {} : { raft: raft.map((each) => this.raft(each)) }),
      ...(servers === undefined ? {} : { servers: servers.map((each) => this.servers(each)) }),
      ...(census === undefined ? {} : { census: this.census(census) }),
      ...(kube === undefined ? {} : { kube: { context: "", namespace: "" } }),
      ...(edges === undefined
        ? {}
        : {
            edges: edges.map((edge) => ({
              ...edge,
              id: this.findingId(edge.id),
              from: this.names.of(edge.from),
              to: this.names.of(edge.to),
              address: this.names.ofAddress(edge.address),
            })),
          }),
      ...(findings === undefined
        ? {}
        : {
            findings: findings.map((finding) => ({
              ...finding,
              id: this.findingId(finding.id),
              ...(finding.subject && { subject: this.subject(finding.subject) }),
              ...(finding.sides && { sides: [this.side(finding.sides[0]), this.side(finding.sides[1])] }),
            })),
          }),
    };
  }

  private census({ question, leftOfTwoSets, ...census }: CensusView): CensusView {
    return {
      ...census,
      ...(leftOfTwoSets && { leftOfTwoSets: leftOfTwoSets.map(this.name) }),
      ...(question && {
        question: {
          ...question,
          id: this.findingId(question.id),
          sides: question.sides.map((side) => this.names.of(side)),
          ...(question.arrived && { arrived: question.arrived.map(this.name) }),
        },
      }),
    };
  }

  private side({ name, members }: MergeSide): MergeSide {
    return { name: this.names.of(name), members };
  }

  /**
   * The pool's name and id contain what the user typed, so every word of them counts as a name from here on.
   */
  private info(info: PoolInfo): PoolInfo {
    for (const word of `${info.id} ${info.name}`.split(/[\s/]+/)) {
      if (!PLAIN_WORDS.has(word)) this.names.ofAddress(word.replace(/^\[|\]$/g, ""));
    }
    return {
      ...info,
      id: this.id(info.id),
      name: `pool ${this.names.of(`name/${info.name}`)}`,
    };
  }

  private raft({ reporter, readAtMs, peers }: ReportedRaft): ReportedRaft {
    return {
      reporter: this.names.ofAddress(reporter),
      readAtMs,
      peers: peers.map((peer) => ({
        ...peer,
        id: this.names.of(peer.id),
        node: peer.node === "(unknown)" ? peer.node : this.names.of(peer.node),
        address: this.names.ofAddress(peer.address),
      })),
    };
  }

  private servers({
    cluster,
    leader,
    gone,
    unready,
    rebuilt,
    retired,
    failure,
    peerings,
    ...counts
  }: ServerSummary): ServerSummary {
    return {
      ...counts,
      cluster: this.datacenter(cluster),
      leader: leader && this.name(leader),
      ...(gone && { gone: gone.map(this.name) }),
      ...(unready && { unready: unready.map(({ name, why }) => ({ name: this.name(name), why })) }),
      ...(rebuilt && {
        rebuilt: rebuilt.map(({ name, successor }) => ({
          name: this.name(name),
          successor: this.name(successor),
        })),
      }),
      ...(retired && { retired: retired.map(this.name) }),
      ...(failure !== undefined && { failure: "" }),
      ...(peerings && {
        peerings: peerings.map(({ name, state }) => ({ name: this.datacenter(name), state })),
      }),
    };
  }

  private subject(subject: Subject): Subject {
    const { kind } = subject;
    switch (kind) {
      case "members":
        return {
          kind,
          names: subject.names.map(this.name),
          datacenters: subject.datacenters.map(this.datacenter),
        };
      case "datacenter":
        return { kind, name: this.datacenter(subject.name) };
      case "link":
        return { kind, between: [this.datacenter(subject.between[0]), this.datacenter(subject.between[1])] };
      case "sides":
        return { kind, datacenters: subject.datacenters.map(this.datacenter) };
      case "source":
        return {
          kind,
          address: this.address(subject.address),
          ...(subject.datacenter !== undefined && { datacenter: this.datacenter(subject.datacenter) }),
        };
      default:
        return unreachable(subject);
    }
  }

  /** A Raft peer that is no member is named by its address. */
  readonly name = (name: string): string =>
    this.names.find(name) ?? (name.includes(":") ? this.address(name) : this.names.of(name));

  readonly address = (address: string): string => this.names.ofAddress(address);

  readonly id = (id: string): string => (id === "" ? "" : this.names.of(`id/${id}`));

  readonly findingId = (id: string): string => redactText(id, this.names, isFixedPartOfId);

  /** It has to match the tags of its members. */
  readonly datacenter = (name: string): string => this.names.find(name) ?? this.names.ofTag(name);

  private event(event: PoolEvent): PoolEvent {
    return { ...event, member: this.names.of(event.member), by: this.names.ofAddress(event.by) };
  }
}

/**
 * Treats a one-word argument as a name. A longer argument is another program's message, or a sentence from a recording
 * without `sentences`, and keeps only its allowlisted words.
 */
function redactArgument(arg: string, names: Pseudonyms): string {
  const [start = ""] = FIXED_START.exec(arg) ?? [];
  return (
    start +
    redactText(arg.slice(start.length), names, (word) => arg.includes(" ") && isCommon(word.toLowerCase()))
  );
}

/** A URL's scheme, or the path of one of our own requests. */
const FIXED_START =
  /^(https?:\/\/|\/v1\/(status\/(leader|peers)|agent\/(members|self)|operator\/(raft\/configuration|autopilot\/health))\b(\?stale\b)?([?&](dc|region)=)?)/;

/** Whether the word is a fixed part of ids such as `mix/P/dc1/dc2` and `edge/lan/dc1/dc2`. */
function isFixedPartOfId(word: string): boolean {
  return /^(?:mix|edge|lan|wan|[PRWMHB])$/.test(word);
}

/** The characters of names and addresses; all others separate words. */
const WORDS = /[\p{L}\p{N}_.\-:[\]%@]+/gu;
const LETTER_OR_DIGIT = /[\p{L}\p{N}]/u;
const PUNCTUATION = /[.:,]+$/;
const ENDPOINT = /^(\[[0-9a-fA-F:.%]+\]|[^:[\]]+):(\d{1,5})$/;
/** Times, numbers too short for an account, pseudonyms, and words of ours that have more than letters in them. */
const HARMLESS =
  /^(\d{4}-\d\d-\d\d|\d\d:\d\d:\d\dZ|\d{1,5}(\.\d+)?(ms|s|min|h|d|x)?|(retry|start)_join(_wan)?|x[0-9a-f]{8}|GM\d{3})$/;
/** Words in Node's error messages about connections and files. */
const ERRORS = new Set([
  ...["ECONNREFUSED", "ECONNRESET", "ETIMEDOUT", "EHOSTUNREACH", "ENETUNREACH", "ENOTFOUND", "EPIPE"],
  ...["EADDRINUSE", "EADDRNOTAVAIL", "EACCES", "ENOSPC", "EROFS", "EAI_AGAIN", "getaddrinfo"],
]);

/** Replaces every word with a pseudonym, except short numbers and those that `mayStay` accepts. */
function redactText(text: string, names: Pseudonyms, mayStay: (word: string) => boolean): string {
  let plain = text;
  for (const original of multiWordNames(names.originals))
    plain = plain.replaceAll(original, names.of(original));
  return plain.replace(WORDS, (word) => {
    const tail = PUNCTUATION.exec(word)?.[0] ?? "";
    return `${redactWord(word.slice(0, word.length - tail.length), names, mayStay)}${tail}`;
  });
}

/** The names that aren't a single word, because they contain spaces or punctuation. */
function* multiWordNames(originals: Iterable<string>): Generator<string> {
  for (const original of originals) if (!/^[\p{L}\p{N}_.\-:[\]%@]+$/u.test(original)) yield original;
}

function redactWord(word: string, names: Pseudonyms, mayStay: (word: string) => boolean): string {
  if (word === "") return "";
  const known = names.find(word);
  if (known !== undefined) return known;
  if (parseIp(word).ok) return names.of(word);
  if (ENDPOINT.test(word)) return names.ofAddress(word);
  const isKept = HARMLESS.test(word) || ERRORS.has(word) || mayStay(word);
  return isKept || !LETTER_OR_DIGIT.test(word) ? word : names.of(word);
}

function isCommon(word: string): boolean {
  return COMMON.has(word) || COMMON.has(word.replace(/s$/, ""));
}

/**
 * Common words of error messages, and of the texts in recordings without `sentences`. Redaction hides all
 * others.
 */
const VOCABULARY = `
a about above accept accepted acl add added address addresses after again agent ahead aimed alertmanager
alerts algorithm alive all allowed alone already also always among an and announced another answer answered
any anymore anything apart api appear appeared apply are array ask asked asking at auth away b back basic be
became because become been before began begin behind being belong between bigint block blocked body boolean
bootstrap both bridge bridging brought busy but by byte ca called came can cannot carry catalog certain
certificate change changed characters check checksum choose claimed claims client clock closed closes cluster
code collect come command common compare compound compress compressed compression config configuration
configured confirmed conflict conflicting connect connection consisted consul container coordinates correct
cortex cost could count crash crashes curl current cut damaged dashes data datacenter datagrams declared
decompresses decrypt deeper defined delay delete deleted deleting describe destname detach detached detaching
details diagnose did didn differ different digits directory disk dns do docker does doesn don dots down
dropped duplicated during each early edge elect elected else empty encrypt encrypted encryption end ended
endpoint enterprise env envelope environments error even eventmember ever every exchanging excluded exists
expect expected expired expr fail failed failing failure federated few field file finally find fingerprint
finish firewall first fit folder follow for force-leave force-left forget forgotten found frame free from
front ftp full gave gets give given go goes gone good gossip gossiped gracefully grpc guest h had half-mixed
happens harmless has have header health healthy heard hears heartbeats held here hide history hits holds host
hostname hours how http id if in index info inside instance instead integer intended into ip is isn it itself
jobs join joined joining journalctl json jumped just kafka keep kept key keygen keyring kill kind know known
label lamport lan lane lanekeeper laptop larger last later lead leader least leave leaving left leftmembers
length lets letters levels lies limits line list list-peers listed listen live log loki long longer look
loopback loses loss lost lstart lzw m machine mail majority make management many map marked may meant meets
member memberlist mended merge merged message mimir mingled minute missed missing mix mixed mixes mode more
most move must name named need needed neither nested network never new next no nobody node nomad none nor not
notes nothing now number observe observed observer observing of off often old on once one one-sided only open
operator or order other otherwise ours out outage outdated output outside over overwritten own p packet
padding page part partition passing passphrase paste path pause paused payload peer pem people permission
ping pkcs plain plan point policy pool port poses primary probably probed products program proxy put
pyroscope queries question quorum quota r raft raise range re-added reach reached read read-only readable
reading real reason receive received reconnect redirects refers refusal refused refuses region registered
rejected remote remove remove-peer removing rename renew reply report reported request requested requires
resolvable resolved rest restart returns reverse review ring rogue role rolled rolling room rotation round
route rows rpc rule run runbook running s same save say scale scraper scripts second see seed seen segment
sender sending sends sense sent separate serf server service set setting several sh shadow share shared short
should shouldn show shown side signed silences silent size skips sleep slow small smaller snappy snapshot so
some somebody sooner sourcenode split ssh stands start started state status stays steps still stood stop
stopped stranger stream struct such suspect suspicion system t tag take taken tcp tell tempo terminal text
than that the their them themselves then there these they this those three through time tls to together token
told too trace tries trigger true trusted try turn twice two type udp under unencrypted unknown unmix unpacks
unset until up use used user usually valid value verification verifies version vote voter vs w wait waited
waiting wan warns was watched watching way we well went were what when where whether which whichever while
who whoever whole whose window with within without would write wrong wrote yet you your zone denied
conn context currently dc deadline dial eof exceeded get getting i making o reachable timeout
`;
const COMMON = new Set(VOCABULARY.split(/\s+/));
