// Connects the assignments with OrderSender, and sends lost orders again.

#include "protocols/hierarchy/team/branch_silence.hpp"
#include "protocols/hierarchy/team/team.hpp"

namespace conclave {

OrderSender::Subordinate Team::receiver(AgentId agent) {
  const auto report = reports_.find(agent);
  if (report == reports_.end()) return {.agent = agent};
  return {agent, report->second.link, &report->second.given};
}

void Team::send_waiting(const View& view, Epoch epoch, Outbox& out) {
  const auto find = [&](AgentId agent) { return receiver(agent); };
  sender_.send_pending(view.now, epoch, find, out);
}

void Team::arrived(const View& view, const WorkFinished& transfer, Epoch epoch, Outbox& out) {
  const auto find = [&](AgentId agent) { return receiver(agent); };
  sender_.on_transfer_end(view.now, epoch, transfer, find, out);
}

void Team::restart(const View& view, Outbox& out) {
  if (pool_) pool_->restart({view.now, {}, out});
  queue_.end_all_pauses();
  sender_.note_restart();
  for (auto& [agent, report] : reports_) {
    report.other_work_seen = view.now;
    for (auto& [name, given] : report.given) {  // all deadlines begin anew
      given.transfer = 0;
      given.since = view.now;
    }
  }
}

void Team::replace_lost(const View& view, AgentId agent, const std::vector<TaskName>& held, Time before, Epoch epoch,
                        Outbox& out) {
  const auto known = reports_.find(agent);
  if (known == reports_.end()) return;
  auto listed = held.begin();
  for (auto& [name, given] : known->second.given) {
    while (listed != held.end() && *listed < name) ++listed;
    if ((listed != held.end() && *listed == name) || !given.is_delivered() || given.since >= before) continue;
    given.resent_for += view.now - given.since;  // the deadline runs on, because the subordinate may drop its results
    if (checks_silence_) silence_of(known->second)->note_retransmission(view.now);
    sender_.send(view.now, epoch, receiver(agent), given, out);
  }
}

}  // namespace conclave
