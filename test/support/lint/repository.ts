/** Git repositories for the tests of changed values. */
import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";

export const STAGING = "envs/staging/terraform.tfvars";
export const COPIED = 'fleet = "shop-prod"\n';

/** Two environments whose `fleet` becomes the tag of a join. */
export const TERRAFORM: Readonly<Record<string, string>> = {
  "envs/prod/terraform.tfvars": COPIED,
  [STAGING]: 'fleet = "shop-staging"\n',
  "mesh/main.tf": 'locals {\n  seed_tag = "${var.fleet}-servers"\n}\n',
  "mesh/consul.hcl.tftpl": 'retry_join = ["provider=aws tag_key=mesh tag_value=${seed_tag}"]\n',
};

export function git(folder: string, ...args: string[]): string {
  const author = ["-c", "user.name=Test", "-c", "user.email=test@example.com"];
  return execFileSync("git", ["-C", folder, ...author, ...args], { encoding: "utf8", stdio: "pipe" }).trim();
}

export function commit(folder: string, files: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
    writeFileSync(path.join(folder, name), text);
  }
  git(folder, "init");
  git(folder, "add", ".");
  git(folder, "commit", "-m", "Change");
}
