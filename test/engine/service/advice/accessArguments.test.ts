/** With which words a printed command reaches the pool that is watched. */
import { expect, it } from "vitest";
import { PoolWords } from "../../../../engine/service/advice/accessArguments.ts";
import type { LocalSession } from "../../../../engine/service/watch/localSession.ts";
import type { PoolView, Reporter } from "../../../../engine/view/pool/poolView.ts";
import { numbered, poolOf } from "../../../webview/overview/scenes.ts";

const listing = (address: string, names: number, isDown = false): Reporter => ({
  address,
  member: undefined,
  answeredAtMs: 1,
  problem: isDown ? { kind: "timeout", message: "", advice: "" } : undefined,
  states: new Uint8Array(8).fill(1, 0, names),
  incarnations: new Uint32Array(8),
});
const viewOf = (...reporters: Reporter[]): PoolView => ({ reporters }) as unknown as PoolView;
const access = { plane: "lan", cidr: [], keyFile: "my key.txt" } as const;

it("names the place that the user gave, unless another member lists more of two pools that have just met", () => {
  const words = new PoolWords("consul.example", access);
  const key = "--key-file 'my key.txt'";
  const other = listing("10.1.0.3:8301", 8);
  expect(words.reading(viewOf(listing("10.1.0.1:8301", 8), other))).toBe(`--from consul.example ${key}`);
  for (const seed of [listing("10.1.0.1:8301", 4), listing("10.1.0.1:8301", 8, true)])
    expect(words.reading(viewOf(seed, other))).toBe(`--from 10.1.0.3:8301 ${key}`);
});

it("asks the same API again, without the login in its address, and a gossip port where only that will do", () => {
  const api = { plane: "lan", cidr: [], http: "https://ops:hush@c:8501", tokenFile: "t" } as const;
  const words = new PoolWords(undefined, api);
  expect(words.reading(viewOf())).toBe("--http https://c:8501 --token-file t");
  expect(words.gossip(viewOf())).toBe("--from HOST:PORT");
});

it("observes a pool the way it was checked, without a login", () => {
  const ring = { ...access, ring: true, cidr: ["10.1.0.0/24"], askServers: false };
  expect(new PoolWords("loki:7946", ring).observing()).toBe(
    "loki:7946 --key-file 'my key.txt' --ring --cidr 10.1.0.0/24 --no-ask-servers",
  );
  expect(new PoolWords("https://ops:hush@c:8501", { plane: "wan", cidr: [] }).observing()).toBe(
    "--http https://c:8501 --plane wan",
  );
});

it("recovers through an API and a gossip address that answer, and through a spare that is in use", () => {
  const at = (host: string, port: number) => ({
    seed: { host, port },
    ...(port === 8501 && { api: { kind: "consulHttp", url: `https://${host}:${port}` } }),
  });
  const session = (request: object, isSilent: boolean, movedTo?: object) =>
    ({ request, movedTo, view: { isSilent } }) as unknown as LocalSession;
  const words = new PoolWords("a:8301", { ...access, tokenFile: "t", cidr: ["10.1.0.0/24"] });
  const gossip = [session(at("a", 8301), true), session(at("b", 8301), false)];

  expect(words.answering([...gossip, session(at("a", 8501), false, at("b", 8501))])).toBe(
    "https://b:8501 b:8301 --token-file t --key-file 'my key.txt' --cidr 10.1.0.0/24",
  );
  expect(words.answering([...gossip, session(at("a", 8501), true)])).toBe(
    "b:8301 --key-file 'my key.txt' --cidr 10.1.0.0/24",
  );
});

it("suggests no range for members that have left, since a check doesn't ask them", () => {
  const view = poolOf("lan", { fra: `${numbered("prod-c", 256)} stg-s1:left` });
  expect(new PoolWords("a:8301", access).checking(view)).toMatch(/ --cidr 10\.1\.0\.0\/24$/);
});
