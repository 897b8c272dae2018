# Somebody else says what we are: with our incarnation but other meta we insist on ours.
# Source: memberlist state.go aliveNode (configuration C and C').
nodes n1 n2 n3 seed=9
show events n1
hear n1 alive n1 incarnation=1
hear n1 alive n1 incarnation=1 meta=other
look n1
----
0.000  n1  denies alive with incarnation 2
0.000  n1  health score 1
n1 sees: n1 alive 2, n2 alive 1, n3 alive 1
