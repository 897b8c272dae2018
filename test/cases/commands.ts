/** The built command line, run again and again in one process of its own. */
import { fork, type ChildProcess } from "node:child_process";
import * as v from "valibot";

const Printed = v.object({ exit: v.number(), out: v.string(), errors: v.string() });
export type Printed = v.InferOutput<typeof Printed>;

export class Commands {
  private child: ChildProcess | undefined;

  /** Runs `lanekeeper WORDS` in the folder. One that doesn't end in time is ended. */
  run(folder: string, words: readonly string[]): Promise<Printed> {
    const child = (this.child ??= fork("test/cases/runCommands.mjs", {
      execArgv: ["--max-old-space-size=1000"],
    }));
    return new Promise((resolve, reject) => {
      const ended = (): void => {
        this.child = undefined;
        reject(new Error("the command did not end"));
      };
      const late = setTimeout(() => child.kill("SIGKILL"), 45_000);
      child.once("exit", ended).once("message", (message) => {
        clearTimeout(late);
        child.off("exit", ended);
        resolve(v.parse(Printed, message));
      });
      child.send({ folder, words });
    });
  }

  end(): void {
    this.child?.kill();
  }
}
