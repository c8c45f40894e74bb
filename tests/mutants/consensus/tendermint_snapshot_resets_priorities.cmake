# After a snapshot, all proposer priorities are 0.
set(source src/protocols/consensus/tendermint/validators.cpp)
replace([[void TendermintValidators::advance(Turn& turn, std::uint64_t height) const {]]
        [[void TendermintValidators::advance(Turn& turn, std::uint64_t height) const {
  if (&turn == &current_ && height > turn.height + 1) turn = {height - 1, 0, std::vector<Priority>(turn.priorities.size())};]])
set(scenario tests/mutants/consensus/tendermint_missed_change.yaml)
set(checker configuration)
set(explored tests/mutants/consensus/tendermint_changing.yaml configuration)
