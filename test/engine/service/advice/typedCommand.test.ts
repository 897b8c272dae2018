import { expect, it } from "vitest";
import { commandWithSecretFor, noteTypedCommand } from "../../../../engine/service/advice/typedCommand.ts";

it.each([
  ["check-pool http://b:8500 --ok-to-stop", "check-pool http://b:8500 --ok-to-stop"],
  ["observe http://a:8500 http://b:8500 a:8301 --token-file=a.txt", "observe http://b:8500 a:8301"],
  ["observe --http a --http b --once", "observe --http b --once"],
  ["observe http://b:8500 --webhook https://hooks.example/secret", "observe http://b:8500 --webhook URL"],
  ["observe http://b:8500 --heartbeat=https://ping.example/secret", "observe http://b:8500 --heartbeat URL"],
  ["observe http://me:secret@b:8500 --via ssh://me@bastion", "observe http://b:8500 --via ssh://me@bastion"],
  ["check-join http://b:8500 http://a:8500", "check-join http://b:8500 http://a:8500"],
])("repeats `%s` with a token for b alone", (typed, kept) => {
  noteTypedCommand(typed.split(" "));
  expect(commandWithSecretFor("http://b:8500")).toBe(`lanekeeper ${kept} --token-file FILE`);
});

it("keeps the other URLs and the file if they may be of one cluster", () => {
  noteTypedCommand("check-pool http://a:8500 http://b:8500 http://c:8500 --token-file a.txt".split(" "));
  expect(commandWithSecretFor("http://b:8500", true)).toBe(
    "lanekeeper check-pool http://b:8500 http://a:8500 http://c:8500 --token-file a.txt",
  );
});
