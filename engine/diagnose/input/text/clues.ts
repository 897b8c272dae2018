/**
 * Guesses from telltale words anywhere in a text which program it is about, and on which platform that program runs.
 * The advice uses these clues to suggest the right commands. For example, `kubectl logs -n prod consul-server-0` gives
 * the program `consul`, the platform `kubernetes` and the namespace `prod`.
 */
import { productNamed } from "../../../base/products.ts";
import type { Clues } from "../../evidence/evidence.ts";

/**
 * Each program's default ports, commands and typical words. The first match wins. Consul's API ports and bare name come
 * late, because other programs log them too. `ring` stands for Loki, Tempo and Mimir.
 */
const PROGRAMS = [
  ["consul", /:830[012]\b|\bconsul (?:members|join|agent(?! is )|info)\b/],
  ["nomad", /:464[678]\b|\bnomad(?:\[\d+\]|\.\w+:| [a-z]+\b)|\bNomad agent|\bagent\.joiner:/],
  ["alertmanager", /:9094\b|\bamtool |\bcomponent=cluster\b|Starting Alertmanager|initialize gossip mesh/],
  ["ring", /\b(?:loki|tempo|mimir|ingesters?|empty ring|in the ring|live replicas?)\b/i],
  ["consul", /:8(?:400|50[01])\b|\b[Cc]onsul\b|\bagent(?:\.server\b|\.client\b|: \([LW]AN\))|\bdatacenter\b/],
  [
    "serf",
    /\bserf (?:agent|members|join)\b|\bSerf agent|:7373\b|\bagent: (?:joining:|joined:|Received event)/,
  ],
] as const;

/**
 * Tells which product a `ring` is: `starting loki`, `loki.go:` or `loki-ingester`. A bare `loki` isn't enough, since it
 * may be a tenant, or part of a query.
 */
const RING_PRODUCT =
  /(?<=starting )(?:loki|mimir|tempo)\b|\b(?:loki|mimir|tempo)(?=\.go:|-(?:ingester|distribut|quer|compactor|write|read|backend|memberlist|gossip))/g;

/** Each platform's commands, default networks, and typical pod names or log prefixes. The last row is systemd. */
const PLATFORMS = [
  [
    "kubernetes",
    /\b(?:kubectl|oc logs)\b|\.svc\b|\b10\.244\.\d|\.0\.10:53\b|\b(?:consul-server|ingester)-0\b/,
  ],
  [
    "docker",
    /\bdocker[ -](?:run|logs|exec|compose|service)\b|\b172\.(?:1[7-9]|2\d)\.0\.\d\d?\b|^[\w.@-]+[_.@-]\w+ +\| /m,
  ],
  ["unknown", /^\w{3} +\d+ [\d:]{8} .{0,80}\[\d+\]: |\b(?:systemctl|journalctl) /m],
] as const;

const NAMESPACE = /\bkubectl\b.{0,200}? (?:-n|--namespace)[ =]([a-z\d][a-z\d-]{0,62})(?!\S)/;

/** A setting of Loki, Tempo or Mimir that keeps their hash ring somewhere else than in gossip. */
const OTHER_STORE = /\bstore: "?(?:consul|etcd|inmemory)\b/;

/** Only this many characters at the beginning of a text are searched. */
const CHARS_MAX = 100_000;

export function cluesIn(whole: string): Clues {
  const text = whole.slice(0, CHARS_MAX);
  const program = PROGRAMS.find(([, words]) => words.test(text))?.[0];
  return {
    program: program === "ring" ? productNamed(...new Set(text.toLowerCase().match(RING_PRODUCT))) : program,
    platform: PLATFORMS.find(([, words]) => words.test(text))?.[0],
    namespace: NAMESPACE.exec(text)?.[1],
    isRingOutsideGossip: OTHER_STORE.test(text) && !text.includes("memberlist"),
  };
}
