# alive about an unknown member: taken in and passed on. Source: memberlist state.go aliveNode.
nodes n1 n2 n3 seed=2
show packets events n1
hear n1 alive n9 incarnation=1 ip=10.0.0.99
run 250ms
look n1
----
0.000  n1  n9 joined, incarnation 1
0.000  n1 → n3  alive n9 1
0.000  n1 → ?  alive n9 1  lost: partition
0.000  n1 → n2  alive n9 1
0.001  n1 → n2  ack 7 + alive n9 1
0.200  n3 → n1  alive n9 1
0.200  n2 → n1  alive n9 1
n1 sees: n1 alive 1, n2 alive 1, n3 alive 1, n9 alive 1

# alive with an incarnation that is not higher: no notice is taken.
hear n1 alive n2 incarnation=1
look n1
----
n1 sees: n1 alive 1, n2 alive 1, n3 alive 1, n9 alive 1

# alive with a higher incarnation and new meta: an update.
hear n1 alive n2 incarnation=2 meta=blue
look n1
----
0.250  n1  n2 has new meta
n1 sees: n1 alive 1, n2 alive 2, n3 alive 1, n9 alive 1

# alive with incarnation 0 about an unknown member leaves a dead row behind.
hear n1 alive n8 incarnation=0 ip=10.0.0.98
look n1
----
n1 sees: n1 alive 1, n2 alive 2, n3 alive 1, n8 dead 0, n9 alive 1
