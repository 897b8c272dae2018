# Who hears that it is suspect denies it with a higher incarnation, and its health score gets worse.
# Source: SWIM §4.2; Lifeguard, Local Health Multiplier; memberlist state.go refute.
nodes n1 n2 n3 seed=5
show packets events n2
hear n2 suspect n2 incarnation=1 from=n1
run 300ms
look n1
----
0.000  n2  denies suspect of n1 with incarnation 2
0.000  n2  health score 1
0.000  n2 → n3  alive n2 2
0.000  n2 → n1  alive n2 2
0.001  n2 → n3  ack 8 + alive n2 2
0.002  n2  health score 0
0.200  n2 → n1  alive n2 2
0.200  n3 → n2  alive n2 2
0.200  n1 → n2  alive n2 2
n1 sees: n1 alive 1, n2 alive 2, n3 alive 1

# An accusation with a far higher incarnation is outbid too.
hear n2 dead n2 incarnation=20 from=n1
run 300ms
look n1
----
0.300  n2  denies dead of n1 with incarnation 21
0.300  n2  health score 1
0.400  n3 → n2  alive n2 2
0.400  n1 → n2  alive n2 2
0.400  n2 → n1  alive n2 21
0.400  n2 → n3  alive n2 21
0.600  n2 → n1  alive n2 21
0.600  n2 → n3  alive n2 21
0.600  n1 → n2  alive n2 21
0.600  n3 → n2  alive n2 21
n1 sees: n1 alive 1, n2 alive 21, n3 alive 1
