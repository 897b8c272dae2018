# A join intent newer than the last one moves its member's time, and nothing else.
# Source: serf serf.go handleNodeJoinIntent.
serf n1 n2 n3 seed=7
show members n1
hear n1 join n2 time=20
look n1
----
n1 sees: n1 alive @0, n2 alive @20, n3 alive @1

# An old one is no news.
hear n1 join n2 time=19
look n1
----
n1 sees: n1 alive @0, n2 alive @20, n3 alive @1

# A leave intent of the same time counts for nothing, a newer one does.
hear n1 leave n2 time=20
look n1
hear n1 leave n2 time=21
look n1
----
n1 sees: n1 alive @0, n2 alive @20, n3 alive @1
n1 sees: n1 alive @0, n2 leaving @21, n3 alive @1

# A newer join intent takes a leave back: the member answers for itself, if nobody else does.
hear n1 join n2 time=22
look n1
----
n1 sees: n1 alive @0, n2 alive @22, n3 alive @1
