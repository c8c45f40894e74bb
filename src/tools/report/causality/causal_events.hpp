// The events of a run in packed form, and how each gets its cause. They come from a trace, or straight from the run.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tools/report/causality/causal_rows.hpp"
#include "tools/report/causality/packed_texts.hpp"

namespace conclave {

struct BroadcastRow {
  std::uint32_t row = 0;
  std::uint32_t receivers = 0;
};

struct CausalEvents {
  CausalRows rows;
  std::vector<std::string> names{""};
  PackedTexts texts;
  std::vector<std::vector<std::string>> behaviours;  ///< by agent: the behaviours that have injected a fault
  std::vector<std::uint32_t> process_faults;         ///< See CausalTrace::process_faults().
  std::uint64_t vote_share = 1;                      ///< See CausalTrace::vote_share().
  std::vector<BroadcastRow> broadcasts;              ///< They are listed only if `vote_share` exceeds 1.
  std::vector<std::uint64_t> omitted_votes;          ///< See CausalTrace::omitted_votes().

  void members(auto& each) {
    each(rows);
    each(names);
    each(texts);
    each(behaviours);
    each(process_faults);
    each(vote_share);
    each(broadcasts);
    each(omitted_votes);
  }
};

class CausalEventsBuilder {
 public:
  explicit CausalEventsBuilder(std::uint32_t agents);

  /// Requires canonical order and valid agents. `subject` is the kind of the message or record, and `text` its JSON.
  /// They and the cause are filled into the row. Throws UserError if there are too many events.
  void add(CausalTraceRow& row, std::string_view subject, std::string_view text);
  CausalEvents finish() &&;

 private:
  static constexpr std::uint32_t kNoRow = UINT32_MAX;
  struct SentMessage {
    std::uint32_t row, subject;
  };
  struct AgentState {
    std::uint32_t last_input = kNoRow;
    bool last_input_ignored = false;
    std::optional<FaultSources> crash;
    bool has_gaps = false;  ///< Whether the number of some message differs from its position in `sent`.
    std::vector<SentMessage> sent;
  };

  std::string_view keep_text(CausalTraceRow& row, std::string_view subject, std::string_view text);
  std::uint32_t number_of(std::string_view name);
  void find_cause(CausalTraceRow& row);
  bool link(CausalTraceRow& arrival) const;
  void note_fault(const CausalTraceRow& row, std::string_view text);
  void note_downtime(CausalTraceRow& row);

  CausalEvents events_;
  std::vector<AgentState> agents_;
  std::vector<std::uint32_t> early_;  ///< arrivals that come before their departures in the trace
  std::map<std::string, std::uint32_t, std::less<>> numbers_;
  std::array<std::uint32_t, 256> recent_numbers_{};  ///< a cache of `numbers_`, indexed by a hash of the name
  std::string abbreviated_;
};

}  // namespace conclave
