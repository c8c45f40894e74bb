#include "faults/behaviours/consensus/selective.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "faults/behaviours/consensus/carried_statements.hpp"

namespace conclave {

namespace {

/// The receivers that get a message without the same statements.
struct PartialAudience {
  std::vector<const Record*> hidden;
  std::vector<AgentId> receivers{};
};

}  // namespace

void Selective::on_effect(const View& view, const Effect& wanted, Outbox& out) {
  const std::optional<Outgoing> message = outgoing(view, wanted);
  if (!message || !acts(view)) return out.put(wanted);

  const std::vector<const Record*> carried = carried_statements(*message->body, view.self);
  std::vector<AgentId> told;
  std::vector<PartialAudience> audiences;
  std::uint32_t left_out = 0;
  each_receiver(view, wanted, [&](AgentId to) {
    if (withholds(view, *message->body, to)) {
      left_out++;
      return;
    }

    std::vector<const Record*> hidden;
    std::ranges::copy_if(carried, std::back_inserter(hidden),
                         [&](const Record* statement) { return withholds(view, *statement, to); });
    if (hidden.empty()) return told.push_back(to);

    auto audience = std::ranges::find(audiences, hidden, &PartialAudience::hidden);
    if (audience == audiences.end()) audience = audiences.insert(audience, {std::move(hidden)});
    audience->receivers.push_back(to);
  });
  if (left_out == 0 && audiences.empty()) return out.put(wanted);

  if (left_out > 0) inject(out, "withheld", message->body->type->name, message->peer, left_out);
  if (!told.empty()) out.multicast(std::move(told), message->body);

  for (PartialAudience& audience : audiences) {
    inject(out, "withheld", audience.hidden.front()->type->name, message->peer, audience.receivers.size());
    RecordPtr rest = without_statements(*message->body, view.self, audience.hidden);
    if (!rest) continue;

    if (audience.receivers.size() == message->count) {
      out.put(with_body(wanted, std::move(rest)));
    } else {
      out.multicast(std::move(audience.receivers), std::move(rest));
    }
  }
}

}  // namespace conclave
