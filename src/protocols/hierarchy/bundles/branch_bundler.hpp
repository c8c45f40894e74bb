// The hidden layer around a member whose inputs take time. It makes a manager's inputs follow its span instead of the
// number of tasks, by packing the messages about tasks for one neighbour into a bundle.
//
// - Downwards and between peers nothing waits. The entries of one step for one manager leave together, and workers get
//   single orders.
// - Upwards a manager sends at most once in each gap, which its charter states. The first entry after a quiet gap
//   leaves at once, and so does the result of the branch's last open task. A worker has no gap.
// - Short transfers are merged by the same rules.
// - A locate goes up the tree in a signed envelope, instead of straight to the root.
//
// Any other message first sends what is held for its receiver. So the order between two members is kept, a heartbeat
// never overtakes a result that it does not list any more, and to the member a bundle is only a delay of the network.
// The root still verifies each result, because a manager that vouched for its bundle could alter the entries.
#pragma once

#include <map>
#include <set>

#include "core/layer.hpp"
#include "core/units.hpp"
#include "protocols/hierarchy/bundles/bundle_messages.hpp"
#include "protocols/hierarchy/bundles/held_entries.hpp"
#include "protocols/hierarchy/bundles/profile_relay.hpp"
#include "protocols/hierarchy/messages.hpp"

namespace conclave {

class BranchBundler final : public Layer {
 public:
  /// `link` is the bandwidth by which a transfer counts as short.
  BranchBundler(const ProfileRelay::Rules& rules, Bandwidth link)
      : handling_(rules.handling), link_(link), profiles_(rules) {}

 private:
  void on_input(const View& view, const Input& input, Outbox& out) override;
  void on_effect(const View& view, const Effect& wanted, Outbox& out) override;
  void on_timer(const View& view, TimerKey key, Outbox& out) override;
  void on_work(const View& view, const WorkFinished& work, Outbox& out) override;

  // Receiving.
  void restart();
  void receive(const View& view, const Message& message, Outbox& out);
  void take_entry(const View& view, AgentId from, const RecordPtr& entry, Outbox& out);
  void take_relayed(const View& view, AgentId from, const RecordPtr& entry, Outbox& out);

  // Sending.
  void on_send(const View& view, const Send& send, Outbox& out);
  /// Returns the entries that a message about tasks for this receiver joins, or null if it leaves alone.
  HeldEntries* held_for(AgentId to);
  void note_report(const Record& message);
  void send_held(const View& view, AgentId to, Outbox& out);
  void end_step(const View& view, Outbox& out);

  const Duration handling_;
  const Bandwidth link_;
  ProfileRelay profiles_;
  /// True while the member handles a roll call.
  bool is_called_ = false;
  BranchNeighbours neighbours_;

  /// The entries for other managers than the member's own. There are none between steps.
  std::map<AgentId, HeldEntries> downward_;
  /// The entries for the member's manager. Between steps, the timer kBundleGap runs while there are any.
  HeldEntries upward_;
  bool is_timer_set_ = false;
  Time gap_ends_{};
  MergedTransfers merged_;

  /// The tasks that the manager has ordered, and that the member has not reported yet.
  std::set<TaskName> open_tasks_;
  /// True if this step has reported one of them.
  bool has_closed_task_ = false;
};

}  // namespace conclave
