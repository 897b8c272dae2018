import { expect, it } from "vitest";
import { readPaste } from "../../../../../engine/diagnose/input/paste.ts";

it("reads all of Raft's servers in `consul info`, wherever a terminal wraps their line", () => {
  const addresses = [1, 2, 3, 4, 5].map((n) => `10.40.${n}.11:8300`);
  const servers = addresses.map((address) => `{Suffrage:Voter ID:${address} Address:${address}}`);
  const line = `        latest_configuration = [${servers.join(" ")}]`;
  for (let width = 80; width < line.length; width += 1) {
    const wrapped = line.match(new RegExp(`.{1,${width}}`, "g")) ?? [];
    const { raft } = readPaste(["raft:", ...wrapped, "        num_peers = 4"].join("\n"), "x").evidence;
    expect(
      raft[0]?.peers.map(({ address }) => address),
      `at ${width}`,
    ).toEqual(addresses);
  }
});
