# A primary may propose for any slot, however far ahead: the log has no bound.
set(source src/protocols/consensus/pbft/normal_case.cpp)
replace([[if (!checkpoints_.in_window(sequence)) return nullptr;]]
        [[if (sequence <= low()) return nullptr;]])
set(scenario tests/mutants/consensus/pbft_leaping.yaml)
set(checker progress)
