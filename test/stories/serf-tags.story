# New tags travel in an alive message with a higher incarnation; all are told. Source: serf serf.go SetTags, handleNodeUpdate.
serf n1 n2 n3 seed=7
tags n2 role=web dc=dc1
run 2s
look n1
----
0.000  n2  n2 has tags role=web dc=dc1
0.201  n1  n2 has tags role=web dc=dc1
0.201  n3  n2 has tags role=web dc=dc1
n1 sees: n1 alive @0, n2 alive @1, n3 alive @1

# On the wire they are the meta of the alive message.
show packets n2
tags n2 role=db dc=dc1
run 250ms
----
2.000  n2 → n1  alive n2 3
2.000  n2 → n3  alive n2 3
2.001  n2 → n3  ack 12 + alive n2 3
2.200  n2 → n1  alive n2 3
2.200  n1 → n2  alive n2 3
2.200  n3 → n2  alive n2 3
