//! Recognizes the columns of a roster that identify a student.

use crate::identity::{self, folded};

/// What a column says about a student.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    First,
    Last,
    Name,
    /// A username, an email address or a student number.
    Id,
}

impl Role {
    /// The role of the column with this header, in English, German, French, Spanish, Portuguese, Italian or Dutch.
    pub fn of(header: &str) -> Option<Role> {
        const HEADERS: [(Role, &str); 4] = [
            (
                Role::First,
                "first firstname givenname vorname prenom nombre nome voornaam",
            ),
            (
                Role::Last,
                "last lastname surname familyname nachname nomdefamille apellido apellidos sobrenome cognome achternaam",
            ),
            (
                Role::Name,
                "name fullname student studentname vollstandigername nom nomcomplet nombrecompleto naam",
            ),
            (
                Role::Id,
                "id userid identifier user github githubusername mail email emailaddress studentemail emailadresse courriel \
                adressedecourriel correo",
            ),
        ];
        let header = folded(header);
        let mut known = HEADERS.into_iter();
        let found = known.find(|(_, headers)| headers.split(' ').any(|known| known == header));
        found
            .map(|(role, _)| role)
            .or(kind_of(&header).map(|_| Role::Id))
    }
}

/// The kind of id in the column with this header, if the header tells.
pub fn kind_of(header: &str) -> Option<identity::Kind> {
    match folded(header).as_str() {
        "sid" | "sisuserid" | "studentid" | "idnumber" | "studentnumber" | "matrikelnummer"
        | "orgdefinedid" => Some(identity::Kind::Number),
        "netid" | "loginid" | "sisloginid" | "username" | "login" | "benutzername"
        | "anmeldename" => Some(identity::Kind::Username),
        _ => None,
    }
}
