/** Every task of `cure.sh` against every slip. test/netns/cureSlips.full.test.ts makes the dangerous ones on real agents. */
import { readFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { parseJournal } from "../../../../../engine/io/files/runbookFolder.ts";
import { openJournal } from "../../../../../engine/remediate/runbook/state/journal.ts";
import { RESTART_LINE } from "../../../../../engine/remediate/runbook/shortCure/commands.ts";
import { STORED } from "../../../../promises/user.ts";
import { Hosts, type Command, type Ran } from "./hosts.ts";
import { AGENTS, B, caseOf, nomadCase, NOW, SERVERS } from "./outputs.ts";
import { isFullRun } from "../../../../support/fullRun.ts";

/** A slip that needs no refusal. */
const PASSES = /^exit 0/;
const STAYS = /^exit 1.*a2 stays, and must keep running\. Nothing was changed\..*b1, b2, b3/;
const LEAVES = /^exit 1.*b2 is on the side that leaves\. Nothing was changed\..*one of a1, a2, a3/;
const TOO_EARLY = /^exit 1.*from before step \d\. Nothing was changed\..*copy cure\.sh here again/;

interface Row {
  readonly task: string;
  readonly only?: "nomad";
  readonly twice: RegExp;
  /** The host and the line that the user goes on with, and the answer. */
  readonly skipped: readonly [host: string, line: string, answer: RegExp];
  /** Another server of the right side. */
  readonly wrongHost: readonly [host: string, answer: RegExp];
  /** A server of the other side, with either letter. */
  readonly wrongSide: readonly [host: string, answer: RegExp];
}

const TABLE: readonly Row[] = [
  {
    task: "save",
    twice: PASSES,
    skipped: ["b1", "leave b", TOO_EARLY],
    wrongHost: ["a2", PASSES],
    wrongSide: ["b2", PASSES],
  },
  {
    task: "drop",
    twice: PASSES,
    skipped: ["b1", "reset b", TOO_EARLY],
    wrongHost: ["a2", PASSES],
    wrongSide: ["b2", LEAVES],
  },
  {
    task: "leave",
    twice: /^exit 1.*If 'leave' has passed here, keep it stopped/,
    skipped: ["a1", "remove b", /waiting for b1 b2 b3 .*do step 4 there/],
    wrongHost: ["b2", /^exit 1.*it is the turn of b1.*Run this there first/],
    wrongSide: ["a2", STAYS],
  },
  {
    task: "pause",
    only: "nomad",
    twice: PASSES,
    skipped: ["b1", "leave b", /client of b1 is paused/],
    wrongHost: ["b2", PASSES],
    wrongSide: ["a2", STAYS],
  },
  {
    task: "remove",
    twice: PASSES,
    skipped: ["b1", "reset b", TOO_EARLY],
    wrongHost: ["a2", PASSES],
    wrongSide: ["b2", LEAVES],
  },
  {
    task: "reset",
    twice: PASSES,
    skipped: [
      "b1",
      "restore b $(find . -name '*.snap' | sort | head -n 1)",
      /^exit 1.*b1 wasn't reset.*do step 6/,
    ],
    wrongHost: ["b2", PASSES],
    wrongSide: ["a2", STAYS],
  },
  {
    task: "restore",
    twice: /^exit 0.*the data was restored on .* Nothing was changed/,
    skipped: ["b1", "check", /^exit 0(?!.*restored)/],
    wrongHost: ["b2", /^exit 1.*Nothing was changed\. On b1, run: sh cure\.sh restore b \//],
    wrongSide: ["a2", STAYS],
  },
  {
    task: "resume",
    only: "nomad",
    twice: PASSES,
    skipped: ["b1", "check", /client paused/],
    wrongHost: ["b2", PASSES],
    wrongSide: ["a2", STAYS],
  },
  {
    task: "check",
    twice: PASSES,
    skipped: ["a1", "review 0", PASSES],
    wrongHost: ["a2", PASSES],
    wrongSide: ["b2", PASSES],
  },
  {
    task: "review",
    twice: PASSES,
    skipped: ["a1", "check", PASSES],
    wrongHost: ["a2", PASSES],
    wrongSide: ["b2", PASSES],
  },
];

/** The first run of a task in a cure without slips. */
interface Moment extends Command {
  readonly goBack: () => void;
  readonly after: ReturnType<Hosts["state"]>;
}

const plain = (text: string): string => text.replaceAll(".global", "").replace(/\s+/g, " ");
const withOtherLetter = (line: string): string => line.replace(/(?<=cure\.sh \w+ )b/, "a");

// b4 is down, so that `drop` is needed. Nomad's servers are clients too.
describe.skipIf(process.platform !== "linux").each([
  { product: "consul", suffix: "", runbookCase: caseOf([...AGENTS, "b4=failed"]) },
  { product: "nomad", suffix: ".global", runbookCase: nomadCase([...SERVERS, "b4=failed"]) },
])("$product", ({ product, suffix, runbookCase }) => {
  const rows = TABLE.filter(({ only = product }) => only === product);
  const moments = new Map<string, Moment>();
  let hosts: Hosts;
  let lastScreen = "";

  function record(command: Command): Ran {
    const task = /^sh cure\.sh (\w+)(?! >)\b/.exec(command.line)?.[1] ?? "copy";
    if (moments.has(task)) return hosts.run(command);
    const goBack = hosts.checkpoint();
    const ran = hosts.run(command);
    moments.set(task, { ...command, goBack, after: hosts.state() });
    return ran;
  }

  function momentOf(task: string): Moment {
    const moment = moments.get(task);
    if (moment === undefined) throw new Error(`the runbook never asks for ${task}`);
    return moment;
  }

  function before(task: string): Moment {
    momentOf(task).goBack();
    return momentOf(task);
  }

  /** Runs a line, which must lose nothing, and change nothing if it fails. Returns its exit code and output. */
  function slip({ script }: Command, host: string, line: string, variables = {}): string {
    const state = hosts.state();
    const { code, said } = hosts.run({ host: plain(host) + suffix, line, script }, variables);
    if (code !== 0) expect(hosts.state(), said).toEqual(state);
    expect(hosts.state().lost).toBe("");
    expect(said).not.toMatch(/token-[ab]|0000-1111/);
    return plain(`exit ${code} ${said}`);
  }

  beforeAll(() => {
    hosts = new Hosts(openJournal(runbookCase, NOW));
    lastScreen = hosts.follow(record);
    moments.delete("review");
    record({ ...momentOf("check"), line: "sh cure.sh review 0" });
    if (product === "nomad") record({ ...before("leave"), line: "sh cure.sh pause b" });
  });
  afterAll(() => hosts.remove());

  it("has a row for every task, and counts both sides at the end", () => {
    expect(slip(before("save"), "a1", "sh cure.sh").split(": ").at(-1)?.trim().split(", ").sort()).toEqual(
      rows.map(({ task }) => task).sort(),
    );
    expect(momentOf("review").after).toMatchObject({ restores: "data of b", lost: "" });
    expect(lastScreen).toContain("a* has 3 of 3 servers. b* has 3 of 4 servers.");
  });

  // Most lines of a task are the same for both products, so only the full run tries it on both.
  const tried = rows.filter(({ only = "consul" }) => only === product || isFullRun);

  describe.each(tried)("$task", ({ task, twice, skipped, wrongHost, wrongSide }) => {
    it("twice", () => {
      const moment = before(task);
      hosts.run(moment);
      expect(slip(moment, moment.host, moment.line)).toMatch(twice);
      expect(hosts.state()).toEqual(moment.after);
    });

    it("skipped", () => {
      const [host, line, answer] = skipped;
      expect(slip(before(task), host, `sh cure.sh ${line}`)).toMatch(answer);
    });

    it("on the wrong host", () => {
      const [host, answer] = wrongHost;
      const moment = before(task);
      expect(slip(moment, host, moment.line)).toMatch(answer);
      expect(slip(moment, moment.host, moment.line)).toMatch(PASSES);
    });

    it("on the wrong side, or with the wrong letter", () => {
      const [host, answer] = wrongSide;
      const moment = before(task);
      const mistyped = withOtherLetter(moment.line);
      expect(slip(moment, host, moment.line)).toMatch(answer);
      if (mistyped === moment.line) return;
      expect(slip(moment, host, mistyped)).toMatch(answer);
      expect(slip(moment, moment.host, mistyped)).toMatch(new RegExp(`^exit 1.*sh cure.sh ${task} b`));
    });

    it("interrupted after any change, and run again", () => {
      const moment = momentOf(task);
      let call = 1;
      for (; hosts.run(before(task), { KILL_AT: String(call) }).code !== 0; call += 1) {
        const { said } = hosts.run(moment);
        expect(hosts.state(), `after call ${call}: ${said}`).toEqual(moment.after);
        if (task === "restore") expect(slip(moment, "b1", "sh cure.sh check")).toContain("restored");
        expect(call).toBeLessThan(20);
      }
      expect(call).toBeGreaterThan(1);
    });

    it("again after the cure", () => {
      const { after } = before("review");
      const moment = momentOf(task);
      slip(moment, moment.host, moment.line);
      expect(hosts.state()).toEqual(after);
    });
  });

  it("copies Raft and the keystore if step 1 was skipped", () => {
    before("copy");
    const moment = momentOf("save");
    const found = slip(moment, "b1", `${moment.line}; find data -path '*.copy-*'`);
    expect(found).toMatch(/raft\.copy-\d+\/raft\.db/);
    expect(/keystore\.copy-\d+\/root\.json/.test(found)).toBe(product === "nomad");
  });

  it("offers no snapshot from a copy that was interrupted", () => {
    const moment = before("save");
    for (const [id, size] of Object.entries({ "2-5-1": 9, "2-6-2": 4_096 })) {
      const folder = `b1${suffix}/data${suffix && "/server"}/raft.copy-1/snapshots/${id}`;
      hosts.write(`${folder}/meta.json`, `{"ID":"${id}","Size":${size},"CRC":""}`);
      hosts.write(`${folder}/state.bin`, "data of b");
    }
    expect(slip(moment, "b1", moment.line).match(/file \S+/g)).toEqual(["file 2-5-1"]);
  });

  it("stops at once without a leader, and says how to get one back", () => {
    before("remove");
    const { journal } = hosts;
    const moment = before("leave");
    for (const host of B) slip(moment, host, `systemctl stop ${product}`);
    const { code, said } = hosts.run(momentOf("remove"));
    expect([code, said.includes("waiting")]).toEqual([1, false]);
    expect(plain(said)).toContain("no leader, because it still counts b1, b2, b3");
    hosts.journal = journal;
    expect(plain(hosts.screenAfter(said))).toMatch(
      /Step 5.*STOP a1 has no leader.*b1, b2 and b3\. Start them again.*cure\.sh leave b/,
    );
  });

  it.runIf(product === "nomad")("finishes while another region has no leader", () => {
    before("copy");
    const MEMBERS_ERROR = `Error determining leaders: 1 error occurred:
\t* Region "west": Unexpected response code: 500 (No cluster leader)`;
    expect(hosts.follow((command) => hosts.run(command, { MEMBERS_ERROR }))).toContain(
      "a* has 3 of 3 servers.",
    );
    expect(hosts.state()).toMatchObject({ restores: "data of b", lost: "" });
  });

  it.each(["save", "drop", "check"])("%s fails at any other error of the member list", (task) => {
    const moment = before(task);
    const said = slip(moment, moment.host, moment.line, { MEMBERS_ERROR: "unexpected EOF" });
    expect(said).toMatch(/^exit 1(?!.*== end)/);
  });

  it("lets no server leave that the quorum needs", () => {
    const moment = before("leave");
    hosts.run(moment);
    for (const host of ["a2", "a3"]) slip(moment, host, `systemctl stop ${product}`);
    expect(slip(moment, "b2", moment.line)).toMatch(/^exit 1.*lose its quorum without b2.*Start a2, a3/);
  });

  it("counts a voter that is listed as leaving", () => {
    const moment = before("leave");
    for (const host of ["a2", "a3", "b3"]) hosts.write(`${host}${suffix}/leaving`, "");
    expect(slip(moment, "b1", moment.line)).toMatch(PASSES);
  });

  it("restarts no server while it, or one whose index the peers show, is still installing the snapshot", () => {
    const moment = before("restore");
    hosts.run(moment);
    hosts.write(`b2${suffix}/stuck`, "");
    const line = product === "nomad" ? momentOf("resume").line : RESTART_LINE.replace(/ && until.*/, "");
    const refused = /^exit 1.*waits for b2 to catch up.*Restart no server yet/;

    expect(slip(moment, "b2", line)).toMatch(refused);
    expect(slip(moment, "b3", line, { SHOWS_INDEXES: "1" })).toMatch(refused);
    expect(slip(moment, "b2", `rm stuck; ${line}`, { SHOWS_INDEXES: "1" })).toMatch(PASSES);
  });

  it("asks at once for a forgotten token", () => {
    const moment = before("leave");
    expect(slip(moment, "b1", moment.line, { TOKEN_A: "" })).toMatch(
      /^exit 1 cure\.sh: the token was refused.*TOKEN_A/,
    );
  });

  it("doesn't take a server that stays for one that leaves", () => {
    const moment = before("leave");
    expect(slip(moment, "a2", moment.line, { AGENT_NAME: moment.host })).toMatch(
      /^exit 1.*belongs to a2, not to b1/,
    );
  });

  it("restores another file only on request", () => {
    const moment = before("restore");
    const line = "sh cure.sh restore b other.snap";
    expect(slip(moment, "b1", line)).toMatch(/^exit 1.*there is no file other\.snap on b1/);
    expect(slip(moment, "b1", `tar czf other.snap state.bin; ${line}`)).toMatch(/^exit 1.*add --backup/);
    expect(slip(moment, "b1", `${line} --backup`)).toMatch(PASSES);
  });

  it("restores on another server only on request", () => {
    const moment = before("restore");
    const line = "tar czf other.snap state.bin; sh cure.sh restore b other.snap";
    expect(slip(moment, "b2", line)).toMatch(/^exit 1.*b2 isn't the server with this side's snapshot/);
    expect(slip(moment, "b2", `${line} --backup`)).toMatch(PASSES);
  });

  it("shows why the empty cluster refuses the token, and passes with that of the config", () => {
    const moment = before("restore");
    hosts.write("bootstrapped", "");
    const INITIAL_TOKEN = "of-the-config";
    const said = slip(moment, "b1", moment.line, { INITIAL_TOKEN });
    expect(said).toMatch(
      /^exit 1.*ACL not found: \(hidden\).*bootstrap no longer allowed.*initial_management.*TOKEN_B/,
    );
    expect(said).not.toMatch(/leader|NEW_KEY/);
    expect(slip(moment, "b1", moment.line, { INITIAL_TOKEN, TOKEN_B: INITIAL_TOKEN })).toMatch(PASSES);
  });

  it("shows that the server to restore wasn't started", () => {
    const moment = before("restore");
    slip(moment, "b1", `systemctl stop ${product}`);
    expect(slip(moment, "b1", moment.line)).toMatch(
      /^exit 1 cure\.sh: waiting for b1 to list its peers: .*connection refused/,
    );
  });

  it.runIf(product === "consul")("uses HTTPS if the agent listens only there", () => {
    const moment = before("review");
    hosts.write("a1/tcp", "1: 0100007F:2135 - 0A\n");
    expect(slip(moment, "a1", moment.line)).toContain("asked https://127.0.0.1:8501");
    hosts.write("a1/tcp6", "1: 0100007F:2134 - 0A\n");
    expect(slip(moment, "a1", moment.line)).toContain("asked the default address");
  });

  it("erases no data that was restored by hand", () => {
    const moment = before("restore");
    hosts.write(`b1${suffix}/data${suffix && "/server"}/raft/snapshots/1/state.bin`, "newer data of b");
    expect(slip(moment, "b1", moment.line)).toMatch(/^exit 1.*has data already/);
  });

  it.each(["leave", "reset", "restore"])(
    "refuses to %s where the table of sockets is missing or empty",
    (task) => {
      const moment = before(task);
      for (const table of ["./missing", "/dev/null"]) {
        const script = moment.script.replaceAll("/proc/net/udp", table);
        expect(slip({ ...moment, script }, moment.host, moment.line)).toMatch(
          /^exit 1.*can't tell whether the agent runs.*Nothing was changed/,
        );
      }
    },
  );

  it("resets no server that holds Raft's lock, although it has no socket here", () => {
    const moment = before("reset");
    const line = `systemctl stop ${product}; flock $(find data -path '*/raft/raft.db') sh cure.sh reset b`;
    expect(slip(moment, "b1", line)).toMatch(/^exit 1.*the agent still runs/);
  });

  it("resets a restored server only on request, and then forgets the restore", () => {
    const moment = before("check");
    slip(moment, "b1", `systemctl stop ${product}`);
    expect(slip(moment, "b1", "sh cure.sh reset b")).toMatch(/^exit 1.*LOSE all writes.*--again/);
    expect(slip(moment, "b1", "sh cure.sh reset b --again; find . -name restored")).toMatch(
      /^exit 0(?!.*restored)/,
    );
  });

  it("removes a server that has left the pool, but stays in Raft", () => {
    const moment = before("remove");
    hosts.write(`b1${suffix}/left`, "");
    hosts.write("shared", `${hosts.state().raft}b1${suffix}\n`);

    expect(slip(moment, moment.host, moment.line)).toMatch(PASSES);
    expect(hosts.state()).toEqual(moment.after);
  });

  it.runIf(product === "nomad")("keeps a client paused until the restore has passed", () => {
    expect(slip(before("restore"), "b2", momentOf("resume").line)).toMatch(/^exit 1.*would end its tasks/);
  });
});

it.skipIf(process.platform !== "linux").each([
  ["every task", /./],
  ["the tasks before the reset", /save|leave|remove/],
  ["the tasks before the restore", /save|leave|remove|reset/],
])("a stored runbook ends with its own script for %s", (_, tasks) => {
  const journal = parseJournal(readFileSync(`${STORED}/short-cure/journal.json`, "utf8"));
  if (!journal.ok) throw new Error(journal.error);
  const script = readFileSync(`${STORED}/short-cure/cure.sh`, "utf8");
  const hosts = new Hosts(journal.value);
  onTestFinished(() => hosts.remove());
  const screen = hosts.follow((command) =>
    hosts.run(tasks.test(command.line.split(" ")[2] ?? "") ? { ...command, script } : command),
  );
  expect(screen).toContain("shop-* has 4 of 4 servers. test-* has 3 of 3 servers.");
  expect(hosts.state()).toMatchObject({ restores: "data of b", lost: "" });
});

it.skipIf(process.platform !== "linux")(
  "a stored runbook ends with scripts that know one snapshot, and no restart",
  () => {
    const journal = parseJournal(readFileSync(`${STORED}/short-cure-guarded/journal.json`, "utf8"));
    if (!journal.ok) throw new Error(journal.error);
    const stored = readFileSync(`${STORED}/short-cure-guarded/cure.sh`, "utf8");
    const hosts = new Hosts(journal.value);
    onTestFinished(() => hosts.remove());

    // That release's scripts of steps 4 and 6 differ from the stored one only in the decision.
    const screen = hosts.follow((command) => {
      const decision = command.script.match(/^(?:step|holder)=.*/gm)?.join(" ") ?? "";
      return hosts.run({ ...command, script: stored.replace(/step=2 .*/, decision) });
    });
    expect(screen).toMatch(/^Done.*has the mixed snapshot/);
    expect(hosts.state()).toMatchObject({ restores: "data of b", lost: "" });
  },
);
