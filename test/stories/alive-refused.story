# The layer above may refuse a member: it is not taken in, not spread, and nothing else about it is believed.
# Source: memberlist alive_delegate.go NotifyAlive, state.go aliveNode; consul uses it to keep other datacenters out.
nodes n1 n2 n3 seed=4
show events packets n1
refuse n1 n9
hear n1 alive n9 incarnation=1
hear n1 suspect n9 incarnation=1 from=n2
run 1s
look n1
look n2
----
0.000  n1  takes no notice of alive n9: the layer above refuses it
n1 sees: n1 alive 1, n2 alive 1, n3 alive 1
n2 sees: n1 alive 1, n2 alive 1, n3 alive 1

# n2 does not refuse it: from there it goes on to n3, and n1 stays without.
hear n2 alive n9 incarnation=1
show events
run 1s
look n1
look n3
----
1.002  n1  takes no notice of alive n9: the layer above refuses it
1.002  n3  n9 joined, incarnation 1
1.201  n1  takes no notice of alive n9: the layer above refuses it
1.201  n1  takes no notice of alive n9: the layer above refuses it
n1 sees: n1 alive 1, n2 alive 1, n3 alive 1
n3 sees: n1 alive 1, n2 alive 1, n3 alive 1, n9 alive 1
