// A condition on one fact of a proposal: a value, a bound, a range, a value with a tolerance, or a list of these.
#pragma once

#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/diagnostics.hpp"
#include "words/consensus/named_proposal.hpp"

namespace conclave {

class FactCondition {
 public:
  /// The entry's key is the name of the fact. Reports a condition that nothing can meet.
  FactCondition(const Value::Entry& entry, Diagnostics& diagnostics);

  bool allows(const ProposalFact& fact) const;
  /// Returns an empty text if the fact meets the condition. `fact` is null if the request lacks it.
  std::string refusal(const ProposalFact* fact) const;
  /// Says how to write the two if their comparison could not be what the user means; otherwise returns an empty text.
  /// `has_only_numbers` is true if the fact is a number in every proposal that has it.
  std::string_view mismatch(const ProposalFact& fact, bool has_only_numbers) const;
  /// Returns true if the condition allows only numbers.
  bool is_numeric() const;
  /// Returns true if `%` is written in only one of the fact and a number of the condition. Zero needs no unit.
  bool differs_in_percent(const ProposalFact& fact) const;
  /// Returns the allowed texts that look like ranges or bounds, such as `2025-01-01..2025-06-30` or `≤ 10 kg`.
  std::vector<std::string_view> texts_like_ranges() const;
  const std::string& fact() const { return fact_; }
  const std::string& text() const { return text_; }

 private:
  /// Both ends are included.
  struct Range {
    double low = -std::numeric_limits<double>::infinity();
    double high = std::numeric_limits<double>::infinity();
    /// The unit, as in ProposalFact.
    std::string_view kind{};
  };
  struct Alternative {
    std::string text;
    std::optional<Range> range;
    bool is_in_percent = false;

    bool shares_unit(const ProposalFact& fact) const;
    bool allows(const ProposalFact& fact) const;
  };

  static std::optional<Range> exact(std::string_view written);
  bool allows_every_number() const;
  void add(const Value& value, Diagnostics& diagnostics);
  void add_tolerant(const Value& value, Diagnostics& diagnostics);

  std::string fact_;
  std::string text_;
  std::vector<Alternative> alternatives_;
};

}  // namespace conclave
