# All that follows is the same in every runbook of this product. It begins to run at `main`, at the end.
#
# Run a task as root, when the runbook asks for it: sh cure.sh TASK. The script reads these variables:
#   DATA_DIR          the agent's data_dir
#   TOKEN_A, TOKEN_B  with ACLs: a management token of each side, as it was before the merge
#   NEW_KEY           for reset: the new gossip key
#   CONFIG_DIR        the agent's config folder, if it isn't the usual one
#   AGENT_NAME        the agent's name, if this host doesn't have the address that it advertises
set -eu
umask 077
