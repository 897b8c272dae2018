rules:
  gossip-encryption-missing: off # the demo runs on loopback only
