# A member that has restarted takes the others' later broadcasts for delivered.
set(source src/protocols/consensus/bracha.cpp)
replace([[  void step(const View& view, const Input& input, Outbox& out) override {]]
        [[  void step(const View& view, const Input& input, Outbox& out) override {
    if (std::holds_alternative<Restarted>(input))
      for (const AgentId id : view.peers)
        if (id != view.self) origins_[id].delivered_all = UINT64_MAX;]])
set(scenario tests/mutants/consensus/bracha_returning.yaml)
set(checker reliable_broadcast)
