#include "observers/outcomes/consensus/proposed_requests.hpp"

#include "core/field_editor.hpp"

namespace conclave {

namespace {

struct RequestCollector final : FieldEditor {
  bool enters(const Record& inside) override {
    if (inside.meaning().role != MessageRole::request) return true;
    digests.push_back(Digest::of(inside.encode().bytes));
    return false;
  }
  std::vector<Digest> digests;
};

}  // namespace

std::vector<Digest> enclosed_requests(const Record& record) {
  RequestCollector collector;
  record.type->edit(record, collector);
  return std::move(collector.digests);
}

void ProposedRequests::observe(const Event& event) {
  if (event.kind == EventKind::sent) return on_sent(event);
  if (const auto* issued = event.record->as<RequestIssued>()) issued_.insert(issued->digest);

  // Where each slot holds one request, a message can carry several slots, and its meaning names only the first.
  const auto* proposed = event.record->as<Proposed>();
  if (!proposed || !issued_.contains(proposed->digest)) return;
  proposed_alone_.insert(proposed->digest);
  slots_[proposed->digest] = proposed->sequence;
  counts_[{roster_.group_of(event.agent).agents.first, proposed->sequence, proposed->view}] = 1;
}

void ProposedRequests::on_sent(const Event& event) {
  if (!event.record) return;
  const Record& message = event.record->innermost();
  const Meaning meaning = message.meaning();
  if (meaning.role != MessageRole::proposal || !meaning.slot || !meaning.view) return;

  const auto [count, is_new] =
      counts_.try_emplace({roster_.group_of(event.agent).agents.first, *meaning.slot, *meaning.view});
  if (!is_new) return;
  for (const Digest& request : enclosed_requests(message)) {
    if (proposed_alone_.contains(request)) continue;
    slots_[request] = *meaning.slot;
    count->second++;
  }
}

std::optional<std::uint64_t> ProposedRequests::slot_of(const Digest& request) const {
  const auto found = slots_.find(request);
  return found == slots_.end() ? std::nullopt : std::optional(found->second);
}

std::optional<std::uint64_t> ProposedRequests::count(AgentId group, std::uint64_t slot, std::uint64_t view) const {
  const auto found = counts_.find({group, slot, view});
  return found == counts_.end() || found->second == 0 ? std::nullopt : std::optional(found->second);
}

}  // namespace conclave
