#include "protocols/hierarchy/team/team.hpp"

#include <utility>

namespace conclave {

Team::Parts::Parts(const TeamRules& team_rules, OrderSender sender)
    : rules(team_rules),
      estimates(rules),
      subordinates(rules, estimates),
      tasks(rules, estimates, subordinates, std::move(sender)),
      choice(rules, estimates, subordinates, tasks),
      window_dispatcher(rules, estimates, subordinates, tasks, choice),
      rebalancer(rules, estimates, subordinates, tasks, choice) {
  if (rules.is_batch_system())
    batch_dispatcher = std::make_unique<BatchDispatcher>(rules, estimates, subordinates, tasks, choice);
}

Team::Team(const TeamRules& rules, std::uint32_t transfer)
    : parts_(std::make_unique<Parts>(
          rules, OrderSender({rules.latency, rules.bandwidth, rules.direct_data, transfer, rules.bundled_handling}))) {}

void Team::reset(const View& view, const std::vector<OrgNode>& nodes, const std::set<AgentId>& kept) {
  rebalancer().note_reorganisation();
  parts_->estimates.reset(view.now, nodes);
  tasks().reset(view, nodes, kept);
  if (BatchDispatcher* batch = batch_dispatcher()) batch->note_reorganisation();
}

void Team::set_window(std::uint32_t window) {
  parts_->rules.window = window;
  subordinates().note_window_change();
}

void Team::restart(const View& view, Outbox& out) {
  if (const BatchDispatcher* batch = batch_dispatcher()) batch->restart({view.now, {}, out});
  tasks().restart(view.now);
}

void Team::disband() {
  parts_ = std::make_unique<Parts>(rules(), tasks().sender().emptied());
}

std::set<AgentId> Team::likely_workers(Time now, const HierarchyJob& job) {
  std::set<AgentId> workers = parts_->estimates.soonest_workers(now, job);
  if (const BatchDispatcher* batch = batch_dispatcher())
    workers.merge(batch->first_workers_on(job.tasks.size() + job.later.size()));
  return workers;
}

std::vector<OrderPtr> Team::dispatch(const View& view, Epoch epoch, Outbox& out) {
  // The pool also stops the last worker that has left.
  BatchDispatcher* batch = batch_dispatcher();
  if (batch) batch->update_pool({view.now, epoch, out});

  if (subordinates().empty()) return tasks().give_away_all();
  return batch ? batch->dispatch(view, epoch, out) : window_dispatcher().dispatch(view, epoch, out);
}

}  // namespace conclave
