# A push/pull is believed like gossip, but for the dead: who tells of them may be wrong, or late.
# Source: memberlist state.go mergeState.
nodes n1 n2 n3 n4 seed=4
show events n1
merge n1 alive n2 incarnation=3
look n1
----
n1 sees: n1 alive 1, n2 alive 3, n3 alive 1, n4 alive 1

# alive of somebody unknown: a new member.
merge n1 alive n9 incarnation=1
look n1
----
0.000  n1  n9 joined, incarnation 1
n1 sees: n1 alive 1, n2 alive 3, n3 alive 1, n4 alive 1, n9 alive 1

# suspect: suspected, in our own name.
merge n1 suspect n3 incarnation=1
look n1
----
0.000  n1  n3 is suspect, says n1; dead at 24.000, waits for 2 more
n1 sees: n1 alive 1, n2 alive 3, n3 suspect 1, n4 alive 1, n9 alive 1

# dead: only suspected.
merge n1 dead n4 incarnation=1
look n1
----
0.000  n1  n4 is suspect, says n1; dead at 24.000, waits for 2 more
n1 sees: n1 alive 1, n2 alive 3, n3 suspect 1, n4 suspect 1, n9 alive 1

# left: taken as the member's own goodbye.
merge n1 left n9 incarnation=1
look n1
----
0.000  n1  n9 left
n1 sees: n1 alive 1, n2 alive 3, n3 suspect 1, n4 suspect 1, n9 left 1

# dead or suspect about somebody unknown: no notice.
merge n1 dead n8 incarnation=1
merge n1 suspect n7 incarnation=1
look n1
----
n1 sees: n1 alive 1, n2 alive 3, n3 suspect 1, n4 suspect 1, n9 left 1

# About ourselves: denied.
merge n1 dead n1 incarnation=1
look n1
----
0.000  n1  denies suspect of n1 with incarnation 2
0.000  n1  health score 1
n1 sees: n1 alive 2, n2 alive 3, n3 suspect 1, n4 suspect 1, n9 left 1
