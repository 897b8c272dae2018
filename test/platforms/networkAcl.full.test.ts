/** OpenTofu applies the network ACL with the AWS provider to Moto, a simulation of AWS, in a network of their own. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, expect, it } from "vitest";
import { awsNetworkAcl } from "../../engine/remediate/firewall/formats/awsNetworkAcl.ts";
import { mergedRoster, policyOf } from "../engine/remediate/firewall/rosters.ts";
import { ask, findProgram, isMissing } from "./programs.ts";

const folder = mkdtempSync(path.join(tmpdir(), "lk-acl-"));
afterAll(() => rmSync(folder, { recursive: true }));

const rules = awsNetworkAcl.render(policyOf(mergedRoster()))[0]?.text ?? "";

it.skipIf(isMissing("tofu"))("OpenTofu finds the file written as it would write it", () => {
  expect(ask("tofu", ["fmt", "-"], rules)).toMatchObject({ code: 0, stdout: rules });
});

const PROVIDER = `
terraform {
  required_providers { aws = { source = "registry.terraform.io/hashicorp/aws" } }
}
provider "aws" {
  region                      = "us-east-1"
  access_key                  = "test"
  secret_key                  = "test"
  skip_credentials_validation = true
  skip_metadata_api_check     = true
  skip_requesting_account_id  = true
  endpoints { ec2 = "http://127.0.0.1:5000" }
}
`;

/** Prints what each apply says, and the denies that each of three ACLs has after it. */
const SCENE = `
ip link set lo up
"$MOTO" -H 127.0.0.1 -p 5000 >/dev/null 2>&1 &
trap "kill $!" EXIT
ec2() {
  curl -fsS --retry 90 --retry-connrefused --retry-delay 1 --noproxy '*' --aws-sigv4 aws:amz:us-east-1:ec2 -u test:test \\
    -d "Version=2016-11-15&Action=$1" http://127.0.0.1:5000/ 2>/dev/null
}
vpc=$(ec2 'CreateVpc&CidrBlock=10.0.0.0/16' | grep -o 'vpc-[0-9a-f]\\{8,\\}' | head -n 1)
acl() { ec2 "CreateNetworkAcl&VpcId=$vpc" | grep -o 'acl-[0-9a-f]\\{8,\\}' | head -n 1; }
one=$(acl) two=$(acl) three=$(acl)
apply() {
  "$TOFU" apply -no-color -auto-approve -input=false -var "network_acl_id_a=$one" "$@" 2>&1 |
    grep -o -E 'Apply complete|use the same network ACL|has no room' | sed -n 1p
  for id in $one $two $three; do
    ec2 "DescribeNetworkAcls&NetworkAclId.1=$id" | grep -o -E '<ruleNumber>[0-9]{2}<' | wc -l
  done | xargs
}
"$TOFU" init -input=false -plugin-dir="$PLUGINS" >&2
apply -var "network_acl_id_b=$two" -var "more_network_acl_ids_b=[\\"$one\\"]"
apply -var "network_acl_id_b=$two" -var lanekeeper_rules_max=3
apply -var "network_acl_id_b=$two" -var "more_network_acl_ids_b=[\\"$three\\"]"
`;

it.skipIf(isMissing("tofu", "moto_server") || spawnSync("unshare", ["--net", "true"]).status !== 0)(
  "each ACL of a side gets all its rules, and none gets any if the sides share one or it has no room",
  () => {
    writeFileSync(path.join(folder, "network_acl.tf"), rules);
    writeFileSync(path.join(folder, "provider.tf"), PROVIDER);
    const moto = findProgram("moto_server") ?? "";
    const programs = { MOTO: moto, TOFU: findProgram("tofu"), PLUGINS: path.join(moto, "../../plugins") };
    const env = { PATH: process.env["PATH"], HOME: folder, ...programs };
    const scene = spawnSync("unshare", ["--net", "sh", "-c", SCENE], { cwd: folder, env, encoding: "utf8" });
    expect(scene.stdout.trim().split("\n"), scene.stderr).toEqual([
      ...["use the same network ACL", "0 0 0"],
      ...["has no room", "0 0 0"],
      ...["Apply complete", "4 12 12"],
    ]);
  },
  900_000,
);
