/** Ansible itself renders our workspaces, over local connections, and must give each host the same join list. */
import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { promisify } from "node:util";
import { describe, expect, it, onTestFinished } from "vitest";
import { known } from "../../../../engine/lint/model/source.ts";
import { createSession } from "../../../../engine/lint/session.ts";
import { JOIN_LISTS, withAllLevels, withJoinList, type Files } from "./workspaces.ts";
import { findProgram, isMissing } from "../../../platforms/programs.ts";

const PLAYBOOK = findProgram("ansible-playbook");

async function renderWithAnsible(files: Files, inventory: string): Promise<Files> {
  const folder = mkdtempSync(path.join(tmpdir(), "lanekeeper-ansible-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
    writeFileSync(path.join(folder, name), text);
  }
  const out = path.join(folder, "out");
  mkdirSync(out);
  const extra = {
    out,
    ansible_connection: "local",
    ansible_python_interpreter: "{{ ansible_playbook_python }}",
  };
  const temporary = path.join(folder, "tmp");
  const env = {
    ...process.env,
    LC_ALL: "C.UTF-8",
    ANSIBLE_GATHERING: "explicit",
    ANSIBLE_HOME: temporary,
    ANSIBLE_REMOTE_TMP: temporary,
  };
  await promisify(execFile)(PLAYBOOK ?? "", ["-i", inventory, "-e", JSON.stringify(extra), "site.yml"], {
    cwd: folder,
    env,
  });
  return Object.fromEntries(
    readdirSync(out).map((name) => [name, readFileSync(path.join(out, name), "utf8")]),
  );
}

function joinsByHost(files: Files): Record<string, string[]> {
  const { agents } = createSession(Object.entries(files), { rules: [] }).fleet;
  return Object.fromEntries(
    agents.map(({ nodeName, joins }) => [known(nodeName) ?? "", joins.map(({ text }) => text)]),
  );
}

describe.skipIf(isMissing("ansible-playbook"))(
  "ansible-core (install.mjs --full)",
  { timeout: 300_000 },
  () => {
    it.each([
      // Consul adds up the lists of a setting that is repeated.
      [
        "every way to write a join list",
        withJoinList(Object.keys(JOIN_LISTS).join("\n\nretry_join = ")),
        "hosts",
        4,
      ],
      ["the precedence of variables", withAllLevels(), "inventory", 1],
    ])("agrees on %s", async (_, files, inventory, hostCount) => {
      const expected = joinsByHost(await renderWithAnsible(files, inventory));
      expect(Object.values(expected).filter(({ length }) => length >= 19)).toHaveLength(hostCount);
      expect(joinsByHost(files)).toEqual(expected);
    });
  },
);
