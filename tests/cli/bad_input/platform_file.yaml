seed: 1
platform: { file: there/is/none.xml }            #! 19: cannot find `there/is/none.xml`: No such file or directory
agents: [{ group: replica, count: 4, stack: [pbft] }]
stop_at: 1s
