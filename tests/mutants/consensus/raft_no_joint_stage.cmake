# The leader goes from the old members straight to the new ones, whose majorities need not intersect.
set(source src/protocols/consensus/raft/reconfiguration.cpp)
replace([[caught_up(view)) return;
      append_stage(view, stage + 1, out);]]
        [[caught_up(view)) return;
      append_stage(view, stage + 2, out);]])
set(scenario scenarios/raft/joint_consensus.yaml)
set(checker configuration)
