/** The main job on real agents: the side that lost has its data only in an old snapshot of Raft. */
import { describeShortCure } from "./shortCure.ts";

describeShortCure({
  title: "two aged Consul clusters named dc1, with ACLs and writers",
  prefix: "lkc1",
  product: "consul",
  servers: { a: 3, b: 3 },
  keys: { a: 400, b: 200 },
  aged: ["a", "b"],
  wins: "a",
  hasAcls: true,
  isClean: true,
  more: ["a8"],
  down: ["a8"],
});
