#include "core/text/wording.hpp"

#include <fmt/format.h>

#include <utility>

namespace conclave {

namespace {

/// Each word stands between spaces. These nouns add an s in the plural.
constexpr std::string_view kRegularNouns =
    " accusation agent assignment attempt auction award bid bidder broadcast call certificate change contract"
    " conversation decision detection element execution failure incident job key member message operation other"
    " payment peer place poll price read receipt receiver rejection replica request requirement restart result review"
    " role root round slot subordinate task time transaction value view violation vote write ";
/// Words that can stand between a count and its noun.
constexpr std::string_view kModifiers =
    " accepted acknowledged auctioned bundle distinct faulty first gossip honest job live losing model more open"
    " other sealed ";

using WordForms = std::pair<std::string_view, std::string_view>;  ///< plural and singular
constexpr WordForms kIrregularNouns[] = {{"copies of messages", "copy of a message"},
                                         {"copies", "copy"},
                                         {"deliveries", "delivery"},
                                         {"tallies", "tally"},
                                         {"member changes", "member change"}};
constexpr WordForms kVerbs[] = {{" are ", " is "},      {" were ", " was "}, {" have their ", " has its "},
                                {" have ", " has "},    {" lie ", " lies "}, {" follow their ", " follows its "},
                                {" agree,", " agrees,"}};

bool is_among(std::string_view words, std::string_view word) {
  return words.find(fmt::format(" {} ", word)) != std::string_view::npos;
}

std::string_view word_at(std::string_view text) {
  return text.substr(0, text.find_first_not_of("abcdefghijklmnopqrstuvwxyz_"));
}

/// Moves the singular of the noun phrase that `rest` begins with to `out`. False if there is none.
bool move_singular(std::string_view& rest, std::string& out) {
  for (const auto& [plural, singular] : kIrregularNouns) {
    if (!rest.starts_with(plural)) continue;
    out += singular;
    rest.remove_prefix(plural.size());
    return true;
  }

  for (std::string_view word = word_at(rest); !word.empty(); word = word_at(rest)) {
    const bool plural = word.ends_with('s') && is_among(kRegularNouns, word.substr(0, word.size() - 1));
    if (!plural && !(is_among(kModifiers, word) && rest.substr(word.size()).starts_with(' '))) break;
    out += rest.substr(0, plural ? word.size() - 1 : word.size() + 1);
    rest.remove_prefix(plural ? word.size() : word.size() + 1);
    if (plural) return true;
  }
  return false;
}

/// Whether a 1 after this text counts something, unlike that of "slot 1" or "0.1".
bool may_precede_count(std::string_view before) {
  if (before.empty() || before.ends_with('(')) return true;
  if (!before.ends_with(' ')) return false;
  before.remove_suffix(1);
  return !is_among(kRegularNouns, before.substr(before.rfind(' ') + 1));
}

}  // namespace

std::string counted(std::uint64_t count, std::string_view singular, std::string_view plural) {
  if (count == 1) return fmt::format("1 {}", singular);
  return plural.empty() ? fmt::format("{} {}s", count, singular) : fmt::format("{} {}", count, plural);
}

std::string with_singulars(std::string_view text) {
  std::string out;
  for (std::size_t one = text.find("1 "); one != std::string_view::npos; one = text.find("1 ")) {
    out += text.substr(0, one);
    const bool counts = may_precede_count(out);
    out += "1 ";
    text.remove_prefix(one + 2);

    if (!counts || !move_singular(text, out)) continue;
    for (const auto& [plural, singular] : kVerbs) {
      if (!text.starts_with(plural)) continue;
      out += singular;
      text.remove_prefix(plural.size());
      break;
    }
  }
  return out += text;
}

}  // namespace conclave
