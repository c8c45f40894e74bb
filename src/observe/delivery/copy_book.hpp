// The truth about copies of messages: which were submitted for whom, and what an observer remembers of each. Marks
// that are equal, or that differ little, take a few bits for each copy (core/packed_table.hpp).
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <type_traits>
#include <utility>
#include <vector>

#include "core/packed_table.hpp"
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
  std::uint64_t older_count_ = 0;  ///< older_.size(), in the cache line of `newest_`
  PackedTable<Row> older_;
};

/// `Mark` is what a checker remembers of one copy: small, and default-made when it is submitted. Marks are packed if
/// they are trivially copyable, have no padding, and fill a multiple of 8 bytes.
template <class Mark>
class CopyBook {
 public:
  /// Enters the copies of a message; false if it is not the next of its author.
  bool submit(AgentId author, const MessageSubmitted& message, const Mark& mark = {}) {
    if (books_.size() <= index(author)) books_.resize(index(author) + 1);
    Book& book = books_[index(author)][message.life];
    if (message.number != book.singles + book.spans.size() + 1) return false;
    const std::uint64_t first = book.copies.size();
    const bool single = message.to.list.empty() && message.to.count == 1;
    const auto add = [&](AgentId to) { book.copies.push_back({index(to), mark}); };
    single ? add(message.to.first) : message.to.each(author, add);
    if (single && book.spans.empty())
      book.singles++;
    else
      book.spans.push_back({first, book.copies.size() - first, message.to.list.empty() ? index(message.to.first) : 0});
    return true;
  }

  /// What is remembered of a copy, until the next submit(); nullptr if no such one was submitted.
  Mark* find(const MessageName& message, AgentId receiver) {
    if (index(message.author) >= books_.size() || message.number == 0) return nullptr;
    const auto life = books_[index(message.author)].find(message.life);
    if (life == books_[index(message.author)].end()) return nullptr;
    Book& book = life->second;
    const auto mark_at = [&](std::uint64_t position) {
      Copy* const copy = book.copies.find(position);
      return copy->to == index(receiver) ? &copy->mark : nullptr;
    };
    if (message.number <= book.singles) return mark_at(message.number - 1);
    const Span* const span = book.spans.find(message.number - 1 - book.singles);
    if (!span || span->count == 0) return nullptr;
    const bool skips_author = span->first_to <= index(message.author) && message.author < receiver;
    std::uint64_t low = 0, high = span->count;
    for (std::uint64_t at = std::min(index(receiver) - span->first_to - skips_author, high - 1); low < high;
         at = low + (high - low) / 2) {
      if (Mark* const mark = mark_at(span->first + at)) return mark;
      book.copies.find(span->first + at)->to < index(receiver) ? low = at + 1 : high = at;
    }
    return nullptr;
  }

  /// Calls visit(name, receiver, mark) for each copy, in order.
  template <class Visit>
  void each(Visit&& visit) const {
    for (std::uint32_t author = 0; author < books_.size(); author++)
      for (const auto& life : books_[author]) {
        const Book& book = life.second;
        MessageName message{agent(author), life.first, 0};
        std::uint64_t end = 0;  // of the copies of that message
        book.copies.each([&](std::uint64_t position, const Copy& copy) {
          while (position == end)
            end += ++message.number <= book.singles ? 1 : book.spans.get(message.number - 1 - book.singles)->count;
          visit(std::as_const(message), agent(static_cast<std::uint32_t>(copy.to)), copy.mark);
        });
      }
  }

 private:
  struct Copy {
    std::uint64_t to;
    Mark mark;
  };
  /// The part of PackedList that a book uses, for any type of mark.
  class PlainCopies {
   public:
    std::uint64_t size() const { return copies_.size(); }
    void push_back(const Copy& copy) { copies_.push_back(copy); }
    Copy* find(std::uint64_t position) { return &copies_[position]; }
    template <class Visit>
    void each(Visit&& visit) const {
      for (std::uint64_t position = 0; position < copies_.size(); position++) visit(position, copies_[position]);
    }

   private:
    std::vector<Copy> copies_;
  };
  /// The copies of one message.
  struct Span {
    std::uint64_t first, count;
    std::uint64_t first_to;  ///< of a range of receivers: where the search begins
  };
  /// Of one life of an author.
  struct Book {
    /// In the order of the messages, and of their receivers.
    std::conditional_t<std::has_unique_object_representations_v<Copy> && alignof(Copy) <= 8, PackedList<Copy>,
                       PlainCopies>
        copies;
    std::uint64_t singles = 0;  ///< so many messages from the first on have one receiver
    PackedList<Span> spans;     ///< of all later messages
  };
  std::vector<std::map<std::uint64_t, Book>> books_;  ///< by author and life
};

}  // namespace conclave
