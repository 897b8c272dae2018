/** The lines of `cure.sh` that differ between the products by more than a command's name. The script stays English. */
import { membersCommandOf, NOMAD, type RaftKind } from "../../../../base/products.ts";

interface Dialect {
  /** The column of a member's state in the lists of members. */
  readonly stateColumn: number;
  /** Takes this server out of Raft: the bare command, and the script's lines. */
  readonly leave: readonly [bare: string, ...lines: string[]];
  readonly keySetting: string;
  readonly review: string;
  /** Whether its clients run tasks, and end those that the servers don't know. */
  readonly runsTasks: boolean;
}

export const DIALECTS: Readonly<Record<RaftKind, Dialect>> = {
  consul: {
    stateColumn: 3,
    leave: [
      "consul leave",
      'consul info >/dev/null 2>&1 || use_token "$other_token"',
      "# The agent may end before it has answered.",
      'answer=$(consul leave 2>&1) || case $answer in *EOF* | *"connection reset"*) ;; *) fail "$answer" ;; esac',
    ],
    keySetting: 'encrypt = "%s"',
    review: `keys=$(consul kv get -recurse -detailed -base64)
  echo "Keys, the last changed first:"
  echo "$keys" | awk -v since="$1" '$1 == "Key" { sub(/^Key +/, ""); key = $0 } $1 == "ModifyIndex" && $2 > since { print $2, key }' | sort -rn
  echo "Services:"
  consul catalog services`,
    runsTasks: false,
  },
  nomad: {
    stateColumn: 4,
    leave: [
      "nomad operator raft remove-peer -peer-id ID",
      `id=$(echo "$peers" | awk -v rpc="$rpc" '$3 == rpc { print $2 }')`,
      'ask nomad operator raft remove-peer -peer-id "$id" || fail "$answer"',
    ],
    keySetting: 'server { encrypt = "%s" }',
    review: NOMAD.raft.review.join("\n  "),
    runsTasks: true,
  },
};

/** The commands that list the members of each of the product's pools. */
export function memberLists(kind: RaftKind): string[] {
  return [...new Set([membersCommandOf(kind, "lan"), membersCommandOf(kind, "wan")])];
}
