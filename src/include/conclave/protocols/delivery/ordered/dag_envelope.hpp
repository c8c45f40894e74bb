// The wire format of `dag`.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "core/record.hpp"
#include "protocols/delivery/gone_numbers.hpp"
#include "words/delivery/ordering_facts.hpp"

namespace conclave {

struct DagEnvelope : RecordOf<DagEnvelope> {
  static constexpr std::string_view kName = "dag_envelope";
  std::uint64_t epoch = 0;
  std::uint64_t sequence = 0;
  std::uint64_t all_up_to = 0;  ///< The message requires all numbers up to this one.
  /// The numbers that the message requires besides those up to `all_up_to`.
  std::vector<std::uint64_t> requires_before;
  RecordPtr body;
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("sequence", self.sequence);
    field("all_up_to", self.all_up_to);
    field("requires", self.requires_before);
    field("body", self.body);
  }
  void describe_ordering(OrderingFacts& facts) const {
    facts.is_ordered = true;
    facts.place = {epoch, 0, sequence, all_up_to, requires_before};
  }

  /// One of `numbers` that this message requires, or 0 if it requires none of them.
  std::uint64_t required_among(const GoneNumbers& numbers) const {
    if (numbers.empty()) return 0;
    if (numbers.lowest() <= all_up_to) return numbers.lowest();
    for (const std::uint64_t required : requires_before)
      if (numbers.contains(required)) return required;
    return 0;
  }
};

}  // namespace conclave
