// Records which copies of messages were submitted for whom, and what an observer remembers of each. Marks that are
// equal, or that differ little, take a few bits for each copy (core/containers/packed_table.hpp).
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <type_traits>
#include <utility>
#include <vector>

#include "core/containers/packed_table.hpp"
#include "observe/delivery/author_lists.hpp"
#include "words/delivery/events.hpp"

namespace conclave {

/// A PackedTable with the keys 0 to size() - 1, whose newest rows are in a plain array. With a list for each of many
/// authors, a search for the last page would miss the cache several times for each message.
template <class Row>
class PackedList {
 public:
  std::uint64_t size() const { return older_count_ + newest_.size(); }
  bool empty() const { return newest_.empty(); }
  void push_back(const Row& row) {
    if (newest_.size() == kNewestMost) {
      for (const Row& aged : newest_) older_.push_back(aged);
      older_count_ = older_.size();
      newest_.clear();
    }
    newest_.push_back(row);
  }
  Row* find(std::uint64_t key) { return is_new(key) ? &newest_[key - older_count_] : older_.find(key); }
  std::optional<Row> get(std::uint64_t key) const {
    return is_new(key) ? newest_[key - older_count_] : older_.get(key);
  }
  template <class Visit>
  void each(Visit&& visit) const {
    older_.each(visit);
    for (std::uint64_t key = older_count_; const Row& row : newest_) visit(key++, row);
  }

 private:
  static constexpr std::size_t kNewestMost = 16;
  bool is_new(std::uint64_t key) const { return key - older_count_ < newest_.size(); }

  std::vector<Row> newest_;
  std::uint64_t older_count_ = 0;  ///< It equals older_.size(), and lies in the cache line of `newest_`.
  PackedTable<Row> older_;
};

/// `Mark` is the small value that a checker remembers of one copy. It is default-constructed at the submission. Marks
/// are packed if they are trivially copyable, have no padding, and fill a multiple of 8 bytes.
template <class Mark>
class CopyBook {
 public:
  /// Enters the copies of a message. Returns false if the message is not the next of its author.
  bool submit(AgentId author, const MessageSubmitted& message, const Mark& mark = {}) {
    const Spans* const known = spans_of(author, message.life);
    const std::uint64_t first = copies_.size(author, message.life);
    if (message.number != (known ? known->singles + known->spans.size() : first) + 1) return false;

    const bool single = message.to.list.empty() && message.to.count == 1;
    const auto add = [&](AgentId to) { copies_.push_back(author, message.life, {index(to), mark}); };
    if (single) {
      add(message.to.first);
    } else {
      message.to.each(author, add);
    }
    if (single && !known) return true;

    if (spans_.size() <= index(author)) spans_.resize(index(author) + 1);
    Spans& later = spans_[index(author)][message.life];
    if (!known) later.singles = first;
    later.spans.push_back(
        {first, copies_.size(author, message.life) - first, message.to.list.empty() ? index(message.to.first) : 0});
    return true;
  }

  /// Returns the mark of a copy, which is valid until the next submit(), or nullptr if no such copy was submitted.
  Mark* find(const MessageName& message, AgentId receiver) {
    if (message.number == 0) return nullptr;
    Spans* const later = spans_of(message.author, message.life);
    if (!later || message.number <= later->singles) {
      Copy* const copy = copies_.find(message.author, message.life, message.number - 1);
      return copy && copy->to == index(receiver) ? &copy->mark : nullptr;
    }

    const Span* const span = later->spans.find(message.number - 1 - later->singles);
    if (!span || span->count == 0) return nullptr;

    // The binary search begins at the position that the receiver has in a contiguous range.
    const bool skips_author = span->first_to <= index(message.author) && message.author < receiver;
    std::uint64_t low = 0, high = span->count;
    for (std::uint64_t at = std::min(index(receiver) - span->first_to - skips_author, high - 1); low < high;
         at = low + (high - low) / 2) {
      Copy& copy = *copies_.find(message.author, message.life, span->first + at);
      if (copy.to == index(receiver)) return &copy.mark;
      if (copy.to < index(receiver)) {
        low = at + 1;
      } else {
        high = at;
      }
    }
    return nullptr;
  }

  /// Calls visit(name, receiver, mark) for each copy, in order.
  template <class Visit>
  void each(Visit&& visit) const {
    copies_.each_list([&](AgentId author, std::uint64_t life) {
      const Spans* const later = spans_of(author, life);
      const std::uint64_t singles = later ? later->singles : UINT64_MAX;
      MessageName message{author, life, 0};
      std::uint64_t end = 0;  // The position after the last copy of that message.
      copies_.each_row(author, life, [&](std::uint64_t position, const Copy& copy) {
        while (position == end)
          end += ++message.number <= singles ? 1 : later->spans.get(message.number - 1 - singles)->count;
        visit(std::as_const(message), agent(static_cast<std::uint32_t>(copy.to)), copy.mark);
      });
    });
  }

 private:
  struct Copy {
    std::uint64_t to;
    Mark mark;
  };
  /// The copies of one message.
  struct Span {
    std::uint64_t first, count;
    std::uint64_t first_to;  ///< The first receiver if they form a range, and otherwise 0.
  };
  /// The spans of one life of an author.
  struct Spans {
    std::uint64_t singles = 0;  ///< So many messages from the first on have one receiver.
    PackedList<Span> spans;     ///< One span for each later message.
  };

  /// Returns null if all messages of that life have one receiver.
  const Spans* spans_of(AgentId author, std::uint64_t life) const {
    if (index(author) >= spans_.size()) return nullptr;
    const auto found = spans_[index(author)].find(life);
    return found == spans_[index(author)].end() ? nullptr : &found->second;
  }
  Spans* spans_of(AgentId author, std::uint64_t life) {
    return const_cast<Spans*>(std::as_const(*this).spans_of(author, life));
  }

  AuthorLists<Copy> copies_;  ///< The copies, in the order of the messages and of their receivers.
  std::vector<std::map<std::uint64_t, Spans>> spans_;  ///< The index is the author, and the key is the life.
};

}  // namespace conclave
