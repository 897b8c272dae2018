/** One file may set up several machines. Each has a disk of its own. */
import { memoize } from "../../base/collections.ts";
import type { FileFacts, Fragment, Launch } from "./facts.ts";
import { folderOf } from "../fileNames.ts";
import { indexAt, type Location, type SourceText } from "./source.ts";

/** Where the description of another machine begins: Vagrant, Terraform, a play, user data. */
export const NEXT_MACHINE = /\bvm\.define\b|^resource[ \t]+"|^-[ \t]+hosts:|user_?data\w{0,40}[ \t]*[=:]/im;

const machineStartsOf = memoize(({ text }: SourceText): readonly number[] => [
  0,
  ...Array.from(text.matchAll(new RegExp(NEXT_MACHINE, "gim")), ({ index }) => index),
]);

/**
 * The written files that the launch reads. Those of another machine that starts its own agent don't count. Any other
 * part of the file may prepare all machines.
 */
export function writtenFilesOf(launch: Launch, { source, launches, fragments }: FileFacts): Fragment[] {
  const paths = launch.lines.flatMap(({ configPaths }) => configPaths.map(({ path }) => path));
  const read = fragments.filter(
    ({ writtenTo }) => writtenTo !== undefined && paths.some((path) => isRead(writtenTo, path)),
  );
  if (read.length === 0) return read;

  const machineOf = ({ span }: Location): number => indexAt(machineStartsOf(source), span.start);
  const startsSameAgent = ({ lines }: Launch): boolean =>
    lines.some(({ kind, product }) => kind === "agent" && product === launch.lines[0]?.product);
  const others = new Set(launches.filter(startsSameAgent).map(({ home }) => machineOf(home)));
  others.delete(machineOf(launch.home));
  return read.filter(({ home }) => !others.has(machineOf(home)));
}

/** Whether an agent reads `file` if its command line names `path`, a file or directory. */
function isRead(file: string, path: string): boolean {
  const location = path.replace(/\/+$/, "");
  return file === location || folderOf(file) === location;
}
