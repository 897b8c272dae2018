/**
 * What a check must print where gossip is fine, but a member's identity or address is wrong.
 * `interop/identities.full.test.ts` stages each on real agents, and `identities.long.test.ts` replays Consul 2's answers.
 */
export const IDENTITY_SCENES = {
  "rebuilt-client":
    /^\[FAIL\] Refused by the catalog.*crane-1[^]*curl -X PUT.*"Node":"crane-1","ID":"[\da-f-]{36}".*txn\?dc=harbour/,
  "moved-client":
    /^\[WARN\] Out of gossip(?![^]*(?:Start it|force-leave)).*crane-1[^]*registered from \S+\.12, but gossip has it as failed at \S+\.11\b[^]*restart crane-1/,
  "moved-client-itself":
    /^\[WARN\] Out of gossip.*crane-1[^]*runs at \S+\.12, but the servers have it as failed[^]*restart crane-1/,
  "second-namesake": /^\[FAIL\] Refused by the catalog.*crane-1[^]*If two hosts have one name, rename one/,
  "renamed-server":
    /^\[FAIL\] An old name is left.*quay-3[^]*restart pier-3[^]*consul force-leave -prune quay-3\n[^]*3 of 3 run/,
  "refused-port":
    /\.101:8300: connect: connection refused[^]*ss -ltnp 'sport = :8300'[^]*`bind_addr`[^]*firewall/,
  "replaced-server":
    /^(?![^]*lanekeeper peers-json)[^]*If quay-b replaces quay-a[^]*consul join [^]*crane-1 knows no living server, and quay-b leads/,
} as const;

export type IdentityScene = keyof typeof IDENTITY_SCENES;

/** A client that is out of gossip is a warning, as one that is down. */
export function exitCodeOf(scene: string): number {
  return scene.startsWith("moved-client") ? 2 : 1;
}

/** The file has one `CapturedApi` for each URL of the check. */
export function captureOf(scene: string): string {
  return `test/fixtures/consul-2.0/${scene}.json`;
}
