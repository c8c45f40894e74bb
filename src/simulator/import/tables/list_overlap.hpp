// Finds members that occur in several lists of one JSON reply. Such lists are versions of each other, such as the
// validators of two epochs, and not parts of one whole.
//
// A member is recognised by a text whose title has a word such as `id`, `name`, `address` or `key`.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/value.hpp"

namespace conclave {

class ListOverlap {
 public:
  /// The first record that repeats one of another list, and the number of all such records.
  struct Repetition {
    std::string title;
    std::string identity;
    std::string first_list;
    std::string second_list;
    std::size_t records = 0;
  };

  /// Remembers the record's texts whose titles suggest an identity, such as `account_id`.
  void add(const std::string& list, const Value& record);
  /// Finds a repetition among the records that begin at one of these places. A title with the same text in two records
  /// of one list identifies nothing.
  std::optional<Repetition> find(std::span<const Location> kept) const;

 private:
  struct Identity {
    std::string title;
    std::string text;
    std::string list;
    Location record;
  };

  void add_members(const Identity& parent, const Value& object);

  std::vector<Identity> identities_;
};

}  // namespace conclave
