// Explains a passing gossip run by the path on which its first message reached the last peer.

#include <algorithm>
#include <map>
#include <string>
#include <string_view>

#include "report/explanation.hpp"
#include "report/phrases.hpp"
#include "trace/line_fields.hpp"

namespace conclave {

Explanation tell_of_gossip(const CausalTrace& trace) {
  const std::vector<CausalTraceRow>& rows = trace.rows();
  std::size_t published = CausalTrace::kNone, last = CausalTrace::kNone;
  std::string_view id;
  std::map<std::string, std::size_t, std::less<>> receipts;  // by the agent's number, as records write it
  for (std::size_t i = 0; i < rows.size(); i++) {
    if (rows[i].kind != EventKind::emitted) continue;
    const std::string& subject = trace.subject(rows[i]);
    if (published == CausalTrace::kNone && subject == "gossip_published") {
      published = i;
      id = LineFields::find(trace.text(rows[i]), "id");
    } else if (subject == "gossip_received" && LineFields::find(trace.text(rows[i]), "id") == id &&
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
