services:
  [a, b]: {}
#! 2:3: a key that is a list or a mapping (expected: a string)
#~ no document
