// Explains a passing gossip run by the path on which its first message reached the last peer, and a missed
// peer by what its neighbours did with the message.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "simulator/trace/format/line_fields.hpp"
#include "tools/report/explanations/explanation.hpp"
#include "tools/report/explanations/phrases.hpp"
#include "tools/report/explanations/work_paths.hpp"

namespace conclave {

namespace {

constexpr std::size_t kNeighboursMax = 3;
constexpr std::size_t kForwardedArrowsMax = 4;

/// What a peer did with one gossip message.
struct Holder {
  std::size_t acquired = 0;           ///< the row at which it got the message
  std::vector<std::size_t> copies{};  ///< the arrivals of the copies that it sent
};

std::map<std::uint32_t, Holder> holders_of(const CausalTrace& trace, const UnitProgress& message) {
  const CausalRows& rows = trace.rows();
  const std::string& id = message.unit().number;
  const std::size_t published = message.reached().front().row;
  std::map<std::uint32_t, Holder> holders{{rows[published].agent, {published}}};
  for (std::size_t i = published; i < rows.size(); i++) {
    const CausalTraceRow& row = rows[i];
    if (row.kind == EventKind::emitted && trace.subject(row) == "gossip_received" &&
        LineFields::find(trace.text(row), "id") == id)
      holders.try_emplace(row.agent, Holder{i});

    const auto sender = row.arrival() ? holders.find(row.peer) : holders.end();
    if (sender == holders.end() || row.cause == i) continue;
    const bool on_receipt = rows[row.cause].cause == rows[sender->second.acquired].cause;
    if (on_receipt || trace.text(row).find(id) != std::string_view::npos) sender->second.copies.push_back(i);
  }
  return holders;
}

/// The trace has no overlay. So these are the peers that the checker names, and then those that were in contact.
std::vector<std::uint32_t> likely_neighbours(const CausalTrace& trace, const TracedFailure& check,
                                             const TracedUnit& message) {
  std::vector<std::uint32_t> peers = check.mentioned;
  std::erase(peers, message.owner);

  std::set<std::uint32_t> contacts;
  for (const CausalTraceRow& row : trace.rows())
    if (row.arrival() && (row.agent == *message.receiver || row.peer == *message.receiver))
      contacts.insert({row.agent, row.peer});

  for (const std::uint32_t contact : contacts)
    if (std::ranges::find(peers, contact) == peers.end()) peers.push_back(contact);
  std::erase(peers, *message.receiver);
  return peers;
}

}  // namespace

Forwarding tell_of_forwarding(const CausalTrace& trace, const TracedFailure& check, const UnitProgress& message) {
  Forwarding told;
  if (!message.unit().receiver) return told;

  const CausalRows& rows = trace.rows();
  const std::uint32_t missed = *message.unit().receiver;
  const std::string missed_name = trace.roster().name(agent(missed));
  const std::map<std::uint32_t, Holder> holders = holders_of(trace, message);
  for (const std::uint32_t neighbour : likely_neighbours(trace, check, message.unit())) {
    const auto holder = holders.find(neighbour);
    if (holder == holders.end()) continue;

    const auto& [acquired, copies] = holder->second;
    std::set<std::uint32_t> receivers;
    std::optional<CausalTraceRow> to_missed;
    for (const std::size_t copy : copies) {
      if (rows[copy].agent == missed && !to_missed) to_missed = rows[copy];
      const bool first = receivers.insert(rows[copy].agent).second;
      if (first && (receivers.size() <= kForwardedArrowsMax || rows[copy].agent == missed))
        told.arrivals.push_back(copy);
    }

    const std::string others = agents_text(receivers, trace.roster());
    const std::string sends = to_missed           ? "; " + in_words(trace, *to_missed)
                              : receivers.empty() ? ", and sends it to nobody"
                                                  : fmt::format(", and sends it to {}, not to {}", others, missed_name);
    told.steps.push_back({acquired, trace.roster().name(agent(neighbour)) + " has the message" + sends,
                          to_missed && to_missed->kind == EventKind::dropped ? "lost" : ""});
    if (told.steps.size() == kNeighboursMax) break;
  }
  return told;
}

Explanation tell_of_gossip(const CausalTrace& trace, std::size_t from) {
  const CausalRows& rows = trace.rows();
  std::size_t published = CausalTrace::kNone, last = CausalTrace::kNone;
  std::string_view id;
  std::map<std::string, std::size_t, std::less<>> receipts;  // by the agent's number, as records write it
  for (std::size_t i = from; i < rows.size(); i++) {
    if (rows[i].kind != EventKind::emitted) continue;
    const std::string& subject = trace.subject(rows[i]);
    if (published == CausalTrace::kNone && subject == "gossip_published") {
      published = i;
      id = LineFields::find(trace.text(rows[i]), "id");
    } else if (subject == "gossip_received" && LineFields::find(trace.glance(rows[i]), "id") == id &&
               receipts.emplace(std::to_string(rows[i].agent), i).second) {
      last = i;
    }
  }

  Explanation story;
  if (last == CausalTrace::kNone) return story;
  story.work = "message";
  for (std::size_t row = last;;) {
    if (story.steps.size() + 1 < Explanation::kStepsMax) story.steps.push_back({row, in_words(trace, rows[row]), {}});
    if (const std::vector<std::size_t> way = way_to(trace, row); !way.empty()) story.add_arrow(trace, way.front());
    const auto previous = receipts.find(LineFields::find(trace.text(rows[row]), "from"));
    if (previous == receipts.end() || previous->second >= row) break;
    row = previous->second;
  }

  story.steps.push_back({published, in_words(trace, rows[published]), {}});
  std::ranges::reverse(story.steps);
  return story;
}

}  // namespace conclave
