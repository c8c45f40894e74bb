title: only a title  #! 1: missing key `agents` (list of groups)
