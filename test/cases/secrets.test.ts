/** No secret of a config or log reaches an output, whichever command reads it and however it prints. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, expect, it, vi } from "vitest";
import { LintService } from "../../engine/workers/lintService.ts";
import { mayMatter } from "../../engine/lint/session.ts";
import type { LintReply } from "../../engine/lint/editor/lintProtocol.ts";
import { Commands } from "./commands.ts";
import { marked } from "./marked.ts";

const commands = new Commands();
const folder = mkdtempSync(path.join(tmpdir(), "lk-secrets-"));
afterAll(() => {
  commands.end();
  rmSync(folder, { recursive: true, force: true });
});

/** `KEY` is a gossip key, `TOKEN` an ACL token, `WORD` a password or cloud credential. */
const FILES: Readonly<Record<string, string>> = {
  "consul.hcl": `datacenter = "dc1"
node_name = "a"
encrypt = "KEY"
retry_join = ["provider=aws tag_key=a tag_value=b access_key_id=WORD secret_access_key=WORD", "10.1.0.9:8302"]
acl { tokens { agent = "TOKEN", default = "WORD" } }
`,
  "consul.json": `{"datacenter":"dc1","encrypt":"KEY","acl_master_token":"TOKEN","retry_join":["https://ops:WORD@10.1.0.9"]}`,
  "broken.hcl": `datacenter = "dc1"
encrypt = KEY
acl_token = 'TOKEN
retry_join = ["Provider = aws secret_access_key=WORD"]
`,
  "consul.service": `[Service]
Environment=CONSUL_HTTP_TOKEN=TOKEN
ExecStart=/usr/bin/consul agent -datacenter dc1 -encrypt KEY -retry-join "provider=azure secret_access_key=WORD" -retry-join 10.1.0.9:8302
`,
  "serf.json": `{"node_name":"a","encrypt_key":"KEY","rpc_auth":"WORD","start_join":["10.1.0.9"],"tags":{"dc":"dc1"}}`,
  "compose.yaml": `services:
  consul:
    image: hashicorp/consul
    environment: { CONSUL_HTTP_TOKEN: "TOKEN", CONSUL_HTTP_AUTH: "ops:WORD" }
    command: agent -datacenter dc1 -encrypt=KEY -retry-join=10.1.0.9:8302
`,
  "consul.log": `2026-12-01T10:00:00.000Z [ERROR] agent.http: Request error: method=GET url=/v1/agent/members?token=TOKEN from=127.0.0.1:4000 error="Permission denied"
2026-12-01T10:00:01.000Z [INFO]  agent: started with -encrypt=KEY
2026-12-01T10:00:02.000Z [WARN]  agent: (LAN) couldn't join: error="lookup https://ops:WORD@10.1.0.9: no such host"
Authorization: Bearer WORD
`,
};

const COMMANDS = [
  ...["stylish", "json", "sarif", "github", "junit"].map(
    (format) => `lint FILE --show hint --format ${format}`,
  ),
  "lint FILE --write-baseline /dev/stdout",
  "rehearse FILE",
  "rehearse FILE --format json",
  "explain FILE",
  "explain FILE --format json",
  "diagnose FILE",
  "diagnose FILE --format json",
];

it.each(Object.entries(FILES))(
  "%s: its keys, tokens and passwords are printed by no command",
  async (name, template) => {
    const { text, isIn } = marked(template, name.length);
    writeFileSync(path.join(folder, name), text);
    for (const command of COMMANDS) {
      const { out } = await commands.run(folder, command.replace("FILE", name).split(" "));
      expect(isIn(out), `${command}\n${out}`).toBe(false);
    }
  },
);

it.each(Object.entries(FILES).filter(([name]) => mayMatter(name)))(
  "%s: an editor shows none of them, wherever it points",
  async (name, template) => {
    const { text, isIn } = marked(template, name.length);
    const replies: LintReply[] = [];
    const service = new LintService((reply) => replies.push(reply));
    await service.handle({ kind: "text", path: name, text, version: 1 });
    const answers: unknown[] = [];
    for (const [line, { length }] of text.split("\n").entries())
      for (let column = 0; column < length; column += 3)
        answers.push(await service.hover(name, line, column));
    // Quick fixes aren't asked for: one may put a key into a file, and nobody sees it before.
    answers.push(await service.baselineText(), await service.rehearse());
    await vi.waitUntil(() => replies.some(({ kind }) => kind === "fleet"));
    const shown = [...replies, ...answers].map((each) => JSON.stringify(each ?? ""));
    expect(shown.filter(isIn)).toEqual([]);
  },
);

/** As `consul members -detailed` prints tags that somebody has put secrets into. */
const LIST = `Node  Address        Status  Tags
a1    10.1.0.1:8301  alive   build=1.20.2:,dc=dc1,id=0b1f7e2a-1111-4222-8333-444455556661,role=node,token=TOKEN,url=https://ops:WORD@10.1.0.1
b1    10.2.0.1:8301  alive   acl_token=TOKEN,build=1.20.2:,dc=dc2,gossip=KEY,note=password=WORD,role=node
`;

it("what is written for a pool has no secret of its members' tags", async () => {
  const { text, isIn } = marked(LIST, 7);
  writeFileSync(path.join(folder, "members.txt"), text);
  for (const command of [
    "diagnose members.txt --format json",
    "firewall --a dc1 --b dc2 --from members.txt -o rules",
    "force-leave --a dc1 --b dc2 --from members.txt -o scripts",
    "unmix plan --a dc1 --b dc2 --from members.txt -o runbook",
    "unmix next runbook --from members.txt",
  ]) {
    const { out } = await commands.run(folder, command.split(" "));
    expect(isIn(out), `${command}\n${out}`).toBe(false);
  }
  const written = ["rules", "scripts", "runbook"].flatMap((name) =>
    readdirSync(path.join(folder, name), { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => path.join(entry.parentPath, entry.name)),
  );
  expect(written.length).toBeGreaterThan(4);
  expect(written.filter((file) => isIn(readFileSync(file, "utf8")))).toEqual([]);
});

it("a log's secret is hidden where it is escaped, and where it stands without its name", async () => {
  const key = "FCBJFk4Ps2REO+KAMdIPHSmzX5K9KZa0CNL/tQzsadE=";
  const [token, newToken] = ["8fc5764a-c7cb-4215-8795-c61726dda046", "047c5fa5-e61a-42ff-9e9b-4112210f58f1"];
  const lines = [
    `2026-11-01T00:00:00.000Z [ERROR] agent.http: Request error: method=DELETE url=/v1/operator/keyring?k=${encodeURIComponent(key)} error="EOF"`,
    `2026-11-01T00:00:00.000Z [DEBUG] deploy: POST body={"Key":"${key.replace("/", "\\/")}"}`,
    `2026-11-01T00:00:00.000Z [WARN]  deploy: could not join with ${token}`,
    `~ acl_token = "the-old-one" -> "${newToken}"`,
    `+ '[' -z ${token} ']'`,
    `+ export CONSUL_HTTP_TOKEN=${token}`,
    `+ login ${token}`,
  ];
  writeFileSync(path.join(folder, "deploy.log"), lines.join("\n"));
  for (const command of ["explain --all", "explain --format json", "diagnose", "diagnose --format json"]) {
    const { out } = await commands.run(folder, [...command.split(" "), "deploy.log"]);
    expect(out, command).toMatch(/deploy\.log|•••/);
    expect(out, command).not.toMatch(/FCBJFk4P|KAMdIPHS|8fc5764a|047c5fa5/);
  }
});
